package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.row.ClockRow;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.store.Rows;

/**
 * Stores an object partition's {@link PartitionClock} and keeps its alert current. Confined to the
 * task's thread.
 */
final class ClockTable {
    private static final AvroCodec<ClockRow> ROW = AvroCodec.strict(ClockRow.class);

    private final Rows rows;
    private final OpenPartition<?> open;
    private PartitionClock current;

    ClockTable(Rows rows, OpenPartition<?> open) {
        this.rows = rows;
        this.open = open;
        this.current = read(rows);
        updateAlert();
    }

    /** Reads the stored clock. Other threads must use {@link OpenPartition#readAtomically}. */
    static PartitionClock read(Rows rows) {
        ClockRow row = rows.find(ROW, ObjectKeys.clock());
        return PartitionClock.of(rows.timeMs(), row == null ? ClockRow.STEADY : row);
    }

    /** Returns the clock after the last command. */
    PartitionClock current() {
        return current;
    }

    /** Writes the parts of the clock that have changed. */
    void store(PartitionClock clock) {
        PartitionClock before = current;
        current = clock;
        if (clock.historyMs() != before.historyMs()) {
            rows.putTimeMs(clock.historyMs());
        }
        if (clock.row().equals(before.row())) {
            return;
        }
        if (clock.row().equals(ClockRow.STEADY)) {
            rows.drop(ObjectKeys.clock());
        } else {
            rows.put(ROW, ObjectKeys.clock(), clock.row());
        }
        updateAlert();
    }

    private void updateAlert() {
        current.alert().ifPresentOrElse(open::raise, () -> open.clear(AlertKind.CLOCK_JUMP));
    }
}
