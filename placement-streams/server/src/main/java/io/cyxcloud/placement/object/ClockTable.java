package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.state.ClockRow;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;

/**
 * Stores an object partition's {@link PartitionClock} and keeps its alert current. The time itself
 * is stored with the partition's position. Confined to the task's thread.
 */
final class ClockTable {
    private static final AvroCodec<ClockRow> ROW = AvroCodec.strict(ClockRow.class);

    private final Rows rows;
    private final OpenPartition<?> open;
    private ClockRow stored;

    ClockTable(Rows rows, OpenPartition<?> open) {
        this.rows = rows;
        this.open = open;
        PartitionClock clock = read(rows);
        this.stored = clock.row();
        clock.alert().ifPresent(open::raise);
    }

    /** Reads the stored clock. Other threads must call it within {@code readTogether}. */
    static PartitionClock read(Rows rows) {
        ClockRow row = rows.find(ROW, StoreKeys.clock());
        return PartitionClock.of(rows.timeMs(0), row == null ? ClockRow.STEADY : row);
    }

    /** Writes the clock's row if it has changed. Call it together with the position's write. */
    void store(PartitionClock clock) {
        if (clock.row().equals(stored)) {
            return;
        }
        stored = clock.row();
        if (stored.equals(ClockRow.STEADY)) {
            rows.drop(StoreKeys.clock());
        } else {
            rows.put(ROW, StoreKeys.clock(), stored);
        }
        clock.alert().ifPresentOrElse(open::raise, () -> open.clear(AlertKind.CLOCK_JUMP));
    }
}
