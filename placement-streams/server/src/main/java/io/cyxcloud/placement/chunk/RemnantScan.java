package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.Remnant;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.RemnantRules;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the streams of one chunk partition that a purge must wait for. Call it within an atomic
 * read of the partition.
 *
 * <p>A scan reads three indexes: streams by due time, packs by their first removed member, and
 * suspects. A stream moves between them only in that order, so a scan in pages misses none.
 */
final class RemnantScan {
    /** Bounds the time for which the fold waits. */
    private static final int CHUNKS_PER_PAGE_MAX = 5_000;

    private record Range(Bytes from, Bytes end) {}

    private final Rows rows;
    private final RemnantRules rules;
    private final long watermarkMs;
    private int chunksRead;

    RemnantScan(Rows rows, RemnantRules rules) {
        this.rows = rows;
        this.rules = rules;
        this.watermarkMs =
                new ObjectWatermarks(new ChunkTables(rows), GarbageLimits.DEFAULT).timeMs();
    }

    RemnantsResponse find(FindRemnants find) {
        if (find.streams().isEmpty()) {
            return scan(find);
        }
        List<Remnant> found = new ArrayList<>();
        find.streams().forEach(stream -> examine(stream, found));
        List<StreamId> accounted =
                find.streams().stream().filter(one -> RemnantRules.isAccounted(row(one))).toList();
        return new RemnantsResponse(found, StoreKeys.cursor(null), trimOffsets(rows), accounted);
    }

    private RemnantsResponse scan(FindRemnants find) {
        // A purged stream is due when the leases of its copies have ended.
        long copiesEndMs = rules.purgeMs() + CopyLease.DURATION_MS_MAX;
        List<Range> ranges =
                List.of(
                        new Range(
                                StoreKeys.table('q'),
                                ChunkKeys.dueBefore(Math.max(rules.leaseEndMs(), copiesEndMs) + 2)),
                        new Range(
                                ChunkKeys.compactionsBefore(CompactionReason.EXPIRED, 0),
                                ChunkKeys.compactionsBefore(
                                        CompactionReason.EXPIRED, rules.expiredMs())),
                        new Range(StoreKeys.table('D'), StoreKeys.after(StoreKeys.table('D'))));
        byte[] cursor = find.after().toArray();
        List<Bytes> keys = new ArrayList<>();
        boolean isResumed = cursor.length == 0;
        for (Range range : ranges) {
            Bytes from = range.from();
            if (!isResumed && cursor[0] == from.get()[0]) {
                from = StoreKeys.resume(from, find.after());
                isResumed = true;
            }
            if (isResumed
                    && keys.size() < FindRemnants.STREAMS_MAX
                    && from.compareTo(range.end()) < 0) {
                rows.scan(
                        from,
                        range.end(),
                        (key, _) -> keys.add(key) && keys.size() < FindRemnants.STREAMS_MAX);
            }
        }
        List<Remnant> found = new ArrayList<>();
        keys.stream()
                .map(ChunkKeys::indexedStream)
                .distinct()
                .forEach(stream -> examine(stream, found));
        return new RemnantsResponse(
                found,
                StoreKeys.cursor(keys.size() < FindRemnants.STREAMS_MAX ? null : keys.getLast()),
                trimOffsets(rows),
                List.of());
    }

    private @Nullable StreamRow row(StreamId stream) {
        return rows.find(ChunkTables.STREAM, ChunkKeys.stream(stream));
    }

    private void examine(StreamId stream, List<Remnant> found) {
        StreamRow row = row(stream);
        RemnantKind kind = row == null ? null : rules.classify(row, watermarkMs);
        if (row == null
                || kind == null
                || (kind == RemnantKind.UNPLACED && !hasObjectData(stream))) {
            return;
        }
        List<DiskId> disks = kind == RemnantKind.DELETING ? holders(stream, row) : List.of();
        if (kind != RemnantKind.DELETING || !disks.isEmpty()) {
            found.add(
                    new Remnant(
                            stream,
                            kind,
                            kind == RemnantKind.LEASED || kind == RemnantKind.UNPLACED
                                    ? row.leaseEndMs()
                                    : row.dueMs(),
                            disks));
        }
    }

    /** A report of a missing shard creates rows too. The leader finds backup files on the disks. */
    private boolean hasObjectData(StreamId stream) {
        boolean[] wasStored = {false};
        Bytes prefix = ChunkKeys.chunks(stream);
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (_, chunk) -> {
                    wasStored[0] = ChunkView.CHUNK.decode(chunk).storedMax() > 0;
                    return !wasStored[0];
                });
        return wasStored[0] && !SystemBucket.owns(stream);
    }

    /**
     * Returns the disks that may still hold a shard. Beyond the page's budget, those that ever did.
     */
    private List<DiskId> holders(StreamId stream, StreamRow row) {
        if (chunksRead >= CHUNKS_PER_PAGE_MAX) {
            return row.disks();
        }
        Set<DiskId> disks = new TreeSet<>();
        Bytes prefix = ChunkKeys.chunks(stream);
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (_, chunk) -> {
                    disks.addAll(ChunkView.CHUNK.decode(chunk).disks());
                    chunksRead++;
                    return true;
                });
        return List.copyOf(disks);
    }

    /** Returns the offset of each object partition's latest trim; -1 or absent for none. */
    static List<Long> trimOffsets(Rows rows) {
        List<Long> offsets = new ArrayList<>();
        Bytes table = StoreKeys.table('T');
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, row) -> {
                    HistoryTrimmed trim = TrimScan.TRIM.decode(row);
                    offsets.addAll(Collections.nCopies(trim.partition() - offsets.size(), -1L));
                    return offsets.add(trim.offset());
                });
        return offsets;
    }
}
