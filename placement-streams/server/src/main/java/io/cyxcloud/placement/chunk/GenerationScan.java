package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCodedStreams;
import io.cyxcloud.placement.api.query.MetadataResponse.CodedStreamsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.GenerationsResponse;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.row.GenerationsRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;

/**
 * Reads one chunk partition for the re-encoder. There is no index by coding, because every write
 * would pay for it and only a change of scheme needs it. Call it within a read of the partition.
 */
final class GenerationScan {
    /** About four milliseconds. */
    private static final int CHUNKS_PER_PAGE = 1_000;

    private final Rows rows;

    GenerationScan(Rows rows) {
        this.rows = rows;
    }

    /** Returns a page of streams. One whose chunks span two pages may appear in both. */
    CodedStreamsResponse streams(FindCodedStreams find) {
        Bytes table = StoreKeys.table('c');
        Set<StreamId> streams = new LinkedHashSet<>();
        List<Bytes> keys = new ArrayList<>();
        rows.scan(
                StoreKeys.resume(table, find.after()),
                StoreKeys.after(table),
                (key, value) -> {
                    ChunkRow row = ChunkView.CHUNK.decode(value);
                    ChunkShape shape = row.shape();
                    if (shape != null
                            && !row.released()
                            && find.coding().equals(ChunkTally.coding(shape))) {
                        streams.add(ChunkKeys.chunkStream(key));
                    }
                    return keys.add(key) && keys.size() < CHUNKS_PER_PAGE;
                });
        return new CodedStreamsResponse(
                List.copyOf(streams),
                StoreKeys.cursor(keys.size() < CHUNKS_PER_PAGE ? null : keys.getLast()));
    }

    GenerationsResponse generations(StreamId stream) {
        StreamRow row = rows.find(ChunkTables.STREAM, ChunkKeys.stream(stream));
        if (row == null || row.phase() != StreamPhase.KEPT) {
            return new GenerationsResponse(0, false, 0, 1, 0);
        }
        GenerationsRow generations = row.generations();
        // A restored log may have chunks of a generation whose claim it lost.
        int[] highest = {generations.latest()};
        rows.scan(
                ChunkKeys.chunk(
                        stream, ChunkId.of(stream, highest[0], ChunkId.POSITIONS_MAX - 1).index()),
                StoreKeys.after(ChunkKeys.chunks(stream)),
                (key, _) -> {
                    highest[0] = new ChunkId(stream, ChunkKeys.chunkIndex(key)).generation();
                    return true;
                });
        return new GenerationsResponse(
                row.chunkCount(),
                row.pack() != null,
                generations.current(),
                highest[0] + 1,
                generations.claim());
    }
}
