package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.MetadataResponse.SharedPurgesResponse;
import io.cyxcloud.placement.api.query.SharedPurge;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;

/**
 * Finds the keys that keep streams of purged objects in one chunk partition. Call it within an
 * atomic read of the partition.
 */
final class SharedPurgeScan {
    /** Bounds the time for which the fold waits, and the size of a page. */
    private static final int PURGES_PER_PAGE_MAX = 200;

    /** Of a stream's references by copies, this many live and this many removed ones are read. */
    private static final int COPIES_MAX = 20;

    private final Rows rows;
    private final long historyWindowMs;
    private final long trimmedMs;

    SharedPurgeScan(Rows rows, long historyWindowMs) {
        this.rows = rows;
        this.historyWindowMs = historyWindowMs;
        this.trimmedMs = Math.max(0, new PackScan(rows).trimmedMs());
    }

    SharedPurgesResponse find(FindSharedPurges find) {
        Bytes table = StoreKeys.table('E');
        List<Bytes> keys =
                rows.list(
                        StoreKeys.resume(table, find.after()),
                        StoreKeys.after(table),
                        PURGES_PER_PAGE_MAX,
                        (key, _) -> key);
        Set<SharedPurge> found = new LinkedHashSet<>();
        for (Bytes key : keys) {
            ObjectName purged = CopyKeys.purgeObject(key);
            if (find.purged() == null || purged.equals(find.purged())) {
                holders(CopyKeys.purgeStream(key))
                        .forEach((holder, untilMs) ->
                                found.add(new SharedPurge(purged, holder, untilMs)));
            }
        }
        return new SharedPurgesResponse(
                List.copyOf(found),
                StoreKeys.cursor(keys.size() < PURGES_PER_PAGE_MAX ? null : keys.getLast()),
                RemnantScan.trimOffsets(rows));
    }

    /** Returns keys that hold a stream, each with its {@link SharedPurge#untilMs}. */
    private Map<ObjectName, Long> holders(StreamId stream) {
        Map<ObjectName, Long> holders = new LinkedHashMap<>();
        int[] count = {0, 0};
        rows.scan(
                CopyKeys.holdersFrom(stream, 0),
                CopyKeys.holdersFrom(stream, 1),
                (_, name) -> {
                    holders.put(CopyTables.NAME.decode(name), 0L);
                    return ++count[0] < COPIES_MAX;
                });
        StreamRow row = rows.find(ChunkTables.STREAM, ChunkKeys.stream(stream));
        ObjectName origin = row == null ? null : row.sharing().origin();
        if (row != null && origin != null) {
            if (!row.owners().isEmpty()) {
                holders.put(origin, 0L);
            } else if (row.releasedMs() > trimmedMs) {
                holders.putIfAbsent(origin, row.releasedMs() + historyWindowMs);
            }
        }
        rows.scanBackward(
                CopyKeys.holdersFrom(stream, trimmedMs + 1),
                CopyKeys.holdersFrom(stream, Long.MAX_VALUE),
                (key, name) -> {
                    holders.putIfAbsent(
                            CopyTables.NAME.decode(name),
                            CopyKeys.removedMs(key) + historyWindowMs);
                    return ++count[1] < COPIES_MAX;
                });
        return holders;
    }
}
