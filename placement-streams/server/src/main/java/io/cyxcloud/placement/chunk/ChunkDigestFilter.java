package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.GenerationsRow;
import io.cyxcloud.placement.row.PackRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.DigestFilter;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Selects the content of a chunk store that is the same for every interleaving of its three input
 * topics: placed chunks and retained streams. The log does not order those topics relative to each
 * other or to the background steps, so a replay may differ from the live store in:
 *
 * <ul>
 *   <li>the progress of garbage sweeps and disk scans, including deletions, tombstones and
 *       counters;
 *   <li>streams without a known placement, whose lease starts at a sweep;
 *   <li>the times from which a pack is compacted or deleted;
 *   <li>the disks of a re-encoded stream, which include those of its deleted chunks;
 *   <li>released copies and purged holders, which a sweep drops;
 *   <li>positions, which a digest lists separately.
 * </ul>
 */
final class ChunkDigestFilter implements DigestFilter {
    private static final AvroCodec<StreamRow> STREAM = AvroCodec.strict(StreamRow.class);

    @Override
    public byte @Nullable [] contentOf(Bytes key, byte[] row) {
        return switch (key.get()[0]) {
            case 'c' -> chunk(row);
            case 't' -> stream(row);
            case 'C' -> CopyKeys.removedMs(key) == 0 ? row : null;
            case 0, 'D', 'E', 'F', 'G', 'd', 'e', 'h', 'n', 'q', 'u', 'w', 'P', 'W' -> null;
            default -> row;
        };
    }

    private static byte @Nullable [] chunk(byte[] bytes) {
        ChunkRow row = ChunkView.CHUNK.decode(bytes);
        return row.released() || row.shape() == null
                ? null
                : ChunkView.CHUNK.encodeOldest(
                        row.withEmittedHealth(null).withOverdue(false).withLevel(0));
    }

    private static byte @Nullable [] stream(byte[] bytes) {
        StreamRow row = STREAM.decode(bytes);
        if (row.phase() != StreamPhase.KEPT || (!row.placed() && row.sources().isEmpty())) {
            return null;
        }
        PackRow pack = row.pack();
        GenerationsRow reencoded = row.reencoded();
        return STREAM.encodeOldest(
                new StreamRow(
                        row.owners(),
                        row.sources(),
                        row.chunkCount(),
                        row.placed() ? row.leaseEndMs() : 0,
                        row.placed(),
                        0,
                        pack == null ? row.releasedMs() : 0,
                        StreamPhase.KEPT,
                        0,
                        0,
                        reencoded == null ? row.disks() : List.of(),
                        0,
                        pack == null ? null : pack.withTimes(0, 0, 0),
                        reencoded == null ? null : reencoded.withDeletion(0, 0),
                        row.shared() == null
                                ? null
                                : row.sharing().fenced().withCopies(row.sharing().copyCount(), 0)));
    }
}
