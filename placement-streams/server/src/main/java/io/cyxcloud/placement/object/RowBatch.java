package io.cyxcloud.placement.object;

import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.apache.kafka.common.utils.Bytes;

/**
 * One step of a pass over all of a store's metadata, including hidden rows.
 *
 * @param upTo the last key that was accepted, or else the cursor from before
 */
record RowBatch(io.cyxcloud.events.value.Bytes upTo, boolean isLast) {
    /** These limit a step to about ten milliseconds, for which commands wait. */
    private static final int ROWS_MAX = 2_000;

    private static final int BYTES_MAX = 4 << 20;

    /** Visits the rows after a cursor. A row that the visitor refuses begins the next batch. */
    static RowBatch visit(
            Rows rows, io.cyxcloud.events.value.Bytes after, BiPredicate<Bytes, byte[]> visitor) {
        List<Bytes> accepted = new ArrayList<>();
        long[] sizeBytes = {0};
        boolean[] isLast = {true};
        rows.scanWithHidden(
                StoreKeys.resume(StoreKeys.table('A'), after),
                StoreKeys.after(StoreKeys.table(ObjectKeys.JOURNAL)),
                (at, row) -> {
                    isLast[0] =
                            accepted.size() < ROWS_MAX
                                    && sizeBytes[0] < BYTES_MAX
                                    && visitor.test(at, row);
                    sizeBytes[0] += row.length;
                    return isLast[0] && accepted.add(at);
                });
        return new RowBatch(
                accepted.isEmpty() ? after : StoreKeys.cursor(accepted.getLast()), isLast[0]);
    }
}
