package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectEvent.ObjectErased;
import io.cyxcloud.placement.api.query.MetadataResponse.ErasuresResponse;
import io.cyxcloud.placement.api.row.ErasureRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Stores the erasures of one partition that no purge has completed yet, in command order. */
final class ErasureTables {
    private static final AvroCodec<ErasureRow> ERASURE = AvroCodec.strict(ErasureRow.class);

    private static final int REQUESTER_CHARS_MAX = 256;

    /** Bounds the work of one command. The purge repeats the command until no row is left. */
    private static final int DROPPED_PER_COMMAND_MAX = 5_000;

    private static final Bytes FIRST = ObjectKeys.pendingErasure(0);
    private static final Bytes END = ObjectKeys.pendingErasure(Long.MAX_VALUE);

    private final Rows rows;

    ErasureTables(Rows rows) {
        this.rows = rows;
    }

    void add(ObjectErased event, CommandTimestamp at) {
        ErasureRow last = last();
        String by = event.requestedBy();
        rows.put(
                ERASURE,
                ObjectKeys.pendingErasure(at.offset()),
                new ErasureRow(
                        event.bucket(),
                        event.key(),
                        by.substring(0, Math.min(by.length(), REQUESTER_CHARS_MAX)),
                        at.logMs(),
                        at.offset(),
                        last == null ? 1 : last.number() + 1));
    }

    /** Drops the oldest erasures up to and including an offset. */
    void complete(long offset) {
        if (offset >= 0) {
            List<Bytes> keys =
                    rows.list(
                            FIRST,
                            StoreKeys.next(ObjectKeys.pendingErasure(offset)),
                            DROPPED_PER_COMMAND_MAX,
                            (key, _) -> key);
            keys.forEach(rows::drop);
        }
    }

    ErasuresResponse pending(int countMax, long logMs, boolean hasExpiredHistory) {
        List<ErasureRow> oldest = rows.list(FIRST, END, countMax, (_, row) -> ERASURE.decode(row));
        ErasureRow last = oldest.isEmpty() ? null : last();
        return last == null
                ? new ErasuresResponse(List.of(), 0, -1, logMs, hasExpiredHistory)
                : new ErasuresResponse(
                        oldest,
                        last.number() - oldest.getFirst().number() + 1,
                        last.offset(),
                        logMs,
                        hasExpiredHistory);
    }

    private @Nullable ErasureRow last() {
        ErasureRow[] last = {null};
        rows.scanBackward(
                FIRST,
                END,
                (_, row) -> {
                    last[0] = ERASURE.decode(row);
                    return false;
                });
        return last[0];
    }
}
