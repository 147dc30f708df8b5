package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedErasures;
import io.cyxcloud.placement.api.query.MetadataResponse.SharedErasuresResponse;
import io.cyxcloud.placement.api.query.SharedErasure;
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
 * Finds the keys that keep streams of erased objects in one chunk partition. Call it within an
 * atomic read of the partition.
 */
final class SharedErasureScan {
    /** Bounds the time for which the fold waits, and the size of a page. */
    private static final int ERASURES_PER_PAGE_MAX = 200;

    /** Of a stream's references by copies, this many live and this many removed ones are read. */
    private static final int COPIES_MAX = 20;

    private final Rows rows;
    private final long horizonMs;
    private final long trimmedMs;

    SharedErasureScan(Rows rows, long horizonMs) {
        this.rows = rows;
        this.horizonMs = horizonMs;
        this.trimmedMs = Math.max(0, new PackScan(rows).trimmedMs());
    }

    SharedErasuresResponse find(FindSharedErasures find) {
        Bytes table = StoreKeys.table('E');
        List<Bytes> keys =
                rows.list(
                        StoreKeys.resume(table, find.after()),
                        StoreKeys.after(table),
                        ERASURES_PER_PAGE_MAX,
                        (key, _) -> key);
        Set<SharedErasure> found = new LinkedHashSet<>();
        for (Bytes key : keys) {
            ObjectName erased = CopyKeys.erasureObject(key);
            if (find.erased() == null || erased.equals(find.erased())) {
                holders(CopyKeys.erasureStream(key))
                        .forEach((holder, untilMs) ->
                                found.add(new SharedErasure(erased, holder, untilMs)));
            }
        }
        return new SharedErasuresResponse(
                List.copyOf(found),
                StoreKeys.cursor(keys.size() < ERASURES_PER_PAGE_MAX ? null : keys.getLast()),
                RemnantScan.trimOffsets(rows));
    }

    /** Returns keys that hold a stream, each with its {@link SharedErasure#untilMs}. */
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
                holders.putIfAbsent(origin, row.releasedMs() + horizonMs);
            }
        }
        rows.scanBackward(
                CopyKeys.holdersFrom(stream, trimmedMs + 1),
                CopyKeys.holdersFrom(stream, Long.MAX_VALUE),
                (key, name) -> {
                    holders.putIfAbsent(
                            CopyTables.NAME.decode(name), CopyKeys.removedMs(key) + horizonMs);
                    return ++count[1] < COPIES_MAX;
                });
        return holders;
    }
}
