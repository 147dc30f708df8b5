package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.row.PurgeRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Stores the purges of one partition that no purge pass has completed yet, in command order. */
final class PurgeTables {
    private static final AvroCodec<PurgeRow> PURGE = AvroCodec.strict(PurgeRow.class);

    private static final int REQUESTER_CHARS_MAX = 256;

    /** Bounds the work of one command. The purge repeats the command until no row is left. */
    private static final int DROPPED_PER_COMMAND_MAX = 5_000;

    private static final Bytes FIRST = ObjectKeys.pendingPurge(0);
    private static final Bytes END = ObjectKeys.pendingPurge(Long.MAX_VALUE);

    private final Rows rows;

    PurgeTables(Rows rows) {
        this.rows = rows;
    }

    void add(BucketId bucket, String key, String by, CommandTimestamp at) {
        PurgeRow last = last();
        rows.put(
                PURGE,
                ObjectKeys.pendingPurge(at.offset()),
                new PurgeRow(
                        bucket,
                        key,
                        by.substring(0, Math.min(by.length(), REQUESTER_CHARS_MAX)),
                        at.logMs(),
                        at.offset(),
                        last == null ? 1 : last.number() + 1));
    }

    /** Drops the oldest purges up to and including an offset. */
    void complete(long offset) {
        if (offset >= 0) {
            List<Bytes> keys =
                    rows.list(
                            FIRST,
                            StoreKeys.next(ObjectKeys.pendingPurge(offset)),
                            DROPPED_PER_COMMAND_MAX,
                            (key, _) -> key);
            keys.forEach(rows::drop);
        }
    }

    PurgesResponse pending(int countMax, long logMs, boolean hasExpiredHistory) {
        List<PurgeRow> oldest = rows.list(FIRST, END, countMax, (_, row) -> PURGE.decode(row));
        PurgeRow last = oldest.isEmpty() ? null : last();
        return last == null
                ? new PurgesResponse(List.of(), 0, -1, logMs, hasExpiredHistory)
                : new PurgesResponse(
                        oldest,
                        last.number() - oldest.getFirst().number() + 1,
                        last.offset(),
                        logMs,
                        hasExpiredHistory);
    }

    private @Nullable PurgeRow last() {
        PurgeRow[] last = {null};
        rows.scanBackward(
                FIRST,
                END,
                (_, row) -> {
                    last[0] = PURGE.decode(row);
                    return false;
                });
        return last[0];
    }
}
