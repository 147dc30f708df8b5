package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.projection.core.Column.Cell;

/** Projects repair commands and their outcomes. */
final class RepairRows {
    private RepairRows() {}

    static void write(RepairCommand command, RecordCoordinates at, RowChanges out) {
        switch (command) {
            case RepairScheduled scheduled -> {
                for (ShardTarget target : scheduled.targets()) {
                    out.put(
                            Tables.REPAIR_COMMANDS,
                            Cells.of(
                                    new ShardId(scheduled.shard().chunk(), target.index()),
                                    at,
                                    Tables.TO_DISK.is(target.disk().value()),
                                    Tables.ATTEMPT.is(scheduled.attempt()),
                                    Tables.REASON.is(scheduled.reason())));
                }
            }
        }
    }

    static void write(RepairEvent event, RecordCoordinates at, RowChanges out) {
        out.put(Tables.REPAIRS, outcome(event, at));
    }

    private static Cell[] outcome(RepairEvent event, RecordCoordinates at) {
        return switch (event) {
            case ShardRelocated moved ->
                    Cells.of(
                            event.shard(),
                            at,
                            Tables.OUTCOME.is("done"),
                            Tables.FROM_DISK.is(moved.from().value()),
                            Tables.TO_DISK.is(moved.to().value()),
                            Tables.SHARDS_READ.is(moved.sources().size()));
            case RepairFailed failed ->
                    Cells.of(
                            event.shard(),
                            at,
                            Tables.OUTCOME.is("failed"),
                            Tables.TO_DISK.is(failed.target().value()),
                            Tables.ATTEMPT.is(failed.attempt()),
                            Tables.REASON.is(failed.reason()));
            case RepairCancelled cancelled ->
                    Cells.of(
                            event.shard(),
                            at,
                            Tables.OUTCOME.is("cancelled"),
                            Tables.TO_DISK.is(cancelled.target().value()),
                            Tables.ATTEMPT.is(cancelled.attempt()),
                            Tables.REASON.is(cancelled.reason()));
        };
    }
}
