package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.RepairDecider;
import io.cyxcloud.repair.core.RepairDecision;
import io.cyxcloud.repair.core.RepairDecision.Idle;
import io.cyxcloud.repair.core.RepairDecision.IdleReason;
import io.cyxcloud.repair.core.RepairDecision.Send;
import io.cyxcloud.repair.core.RepairDecision.Wait;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.repair.core.TaskRepairLoad;
import io.cyxcloud.repair.core.Urgency;
import io.cyxcloud.repair.row.RepairRow;
import io.cyxcloud.simulator.HistoryDigest.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the repair processor of one partition. It folds chunk events and repair outcomes, and
 * decides on due chunks at each tick and whenever a repair ends. Ticks with nothing due are
 * skipped. Not thread-safe.
 */
final class SimRepairProcessor {
    private static final long TICK_MS = 250;
    private static final long NEVER = Long.MAX_VALUE;

    private final SimContext world;
    private final int repairer;
    private final BiConsumer<Integer, RepairScheduled> commands;
    private final Map<Urgency, DueQueue> due = new EnumMap<>(Urgency.class);
    private final Map<Integer, RepairScheduled> inFlight = new TreeMap<>();

    /** When a chunk last had its turn but kept its place. */
    private final Map<Urgency, Long> triedMs = new EnumMap<>(Urgency.class);

    private RepairLoad load;
    private TaskRepairLoad share;
    private RepairCluster cluster = RepairCluster.over(ClusterMap.EMPTY);
    private long tickMs = NEVER;
    private boolean hasEnded;

    /**
     * Creates an idle task.
     *
     * @param repairer the index of the repair process that runs the task
     * @param load that process's budget usage
     * @param commands receives the repair commands
     */
    SimRepairProcessor(
            SimContext world,
            int repairer,
            RepairLoad load,
            BiConsumer<Integer, RepairScheduled> commands) {
        this.world = world;
        this.repairer = repairer;
        this.commands = commands;
        this.load = load;
        this.share = new TaskRepairLoad(load);
    }

    /** Applies a chunk event. */
    void onEvent(int chunk, ChunkEvent event, long emittedMs) {
        RepairRow before = world.rows().repair(chunk);
        transition(
                chunk,
                before,
                world.rules().applyChunkEvent(before, event, emittedMs, world.nowMs()));
        world.checker().onConsumed(chunk, event);
        beginNext();
    }

    /** Applies a repair outcome. */
    void onEvent(int chunk, RepairEvent outcome) {
        RepairRow before = world.rows().repair(chunk);
        if (before != null) {
            world.checker().ended(chunk, outcome, before.availableCount());
            transition(chunk, before, world.rules().applyOutcome(before, outcome, world.nowMs()));
        }
        beginNext();
    }

    private void beginNext() {
        if (hasEnded) {
            begin(world.nowMs(), RepairDecider.DECISIONS_PER_COMPLETION_MAX);
        }
    }

    /** Restarts the task from its rows, possibly in another process. */
    void restart(RepairLoad newLoad) {
        share.endAll();
        load = newLoad;
        share = new TaskRepairLoad(load);
        inFlight.forEach((chunk, command) -> {
            RepairRow row = world.rows().repair(chunk);
            if (row != null) {
                share.begin(command, row.layout(), false, cluster);
            }
        });
    }

    private void transition(int chunk, @Nullable RepairRow before, @Nullable RepairRow after) {
        world.rows().put(chunk, after);
        index(chunk, before, after);
        RepairScheduled command = after == null ? null : after.inFlight();
        if (command == null) {
            hasEnded |= inFlight.remove(chunk) != null;
            world.rules().end(share, world.shape().id(chunk));
        } else {
            inFlight.put(chunk, command);
        }
        world.checker().inFlight(repairer, chunk, command, load.count());
    }

    private void index(int chunk, @Nullable RepairRow before, @Nullable RepairRow after) {
        if (after == null || !isIndexed(after)) {
            return;
        }
        Urgency urgency = urgency(after);
        boolean isQueued =
                before != null
                        && isIndexed(before)
                        && before.dueMs() == after.dueMs()
                        && urgency(before) == urgency;
        if (!isQueued) {
            queue(urgency).add(after.dueMs(), chunk);
            tickAt(after.dueMs());
        }
    }

    private DueQueue queue(Urgency urgency) {
        return due.computeIfAbsent(urgency, _ -> new DueQueue());
    }

    private boolean isIndexed(RepairRow row) {
        return row.dueMs() > 0 && world.rules().isRepairable(row);
    }

    private Urgency urgency(RepairRow row) {
        return world.rules().urgency(row);
    }

    private void tickAt(long atMs) {
        long gridMs = Math.ceilDiv(Math.max(atMs, world.nowMs() + 1), TICK_MS) * TICK_MS;
        if (gridMs < tickMs) {
            tickMs = gridMs;
            world.eventQueue()
                    .scheduleAt(
                            gridMs,
                            () -> {
                                if (tickMs == gridMs) {
                                    tickMs = NEVER;
                                    tick(gridMs);
                                }
                            });
        }
    }

    private void tick(long nowMs) {
        ClusterMap now = world.map().get();
        if (now.epoch() != cluster.epoch()) {
            cluster = world.rules().cluster(now);
        }
        endOverdue(nowMs);
        begin(nowMs, RepairDecider.DECISIONS_PER_TICK_MAX);
    }

    private void begin(long nowMs, int checksMax) {
        hasEnded = false;
        share.beginRound();
        for (Urgency urgency : world.rules().order()) {
            if (dispatch(urgency, nowMs, checksMax)) {
                share.setBlocked(urgency);
                tickAt(nowMs + TICK_MS);
                break;
            }
        }
        for (DueQueue queue : due.values()) {
            if (!queue.isEmpty()) {
                tickAt(queue.dueMs());
            }
        }
    }

    private void endOverdue(long nowMs) {
        for (ChunkId id : world.rules().overdue(share, nowMs)) {
            int chunk = RowShape.number(id);
            RepairRow row = world.rows().repair(chunk);
            if (row != null) {
                world.measurements().leasesEnded++;
                world.history().add(Kind.LEASE_ENDED, nowMs, chunk, row.attempts(), 0);
                world.checker().leaseEnded(chunk, row.availableCount());
                transition(chunk, row, world.rules().leaseEnded(row, nowMs));
            }
        }
    }

    /** Dispatches the due chunks of one urgency, and returns whether any must wait for budget. */
    private boolean dispatch(Urgency urgency, long nowMs, int checksMax) {
        List<Integer> chunks = take(urgency, nowMs, checksMax);
        for (int i = 0; i < chunks.size(); i++) {
            if (dispatch(chunks.get(i), i, urgency, nowMs)) {
                for (int chunk : chunks.subList(i, chunks.size())) {
                    RepairRow row = world.rows().repair(chunk);
                    if (row != null && isIndexed(row)) {
                        // The chunk keeps its position in the queue.
                        queue(urgency(row)).add(row.dueMs(), chunk);
                    }
                }
                return true;
            }
        }
        return false;
    }

    private List<Integer> take(Urgency urgency, long nowMs, int checksMax) {
        DueQueue queue = queue(urgency);
        List<Integer> chunks = new ArrayList<>();
        while (!queue.isEmpty() && queue.dueMs() <= nowMs && chunks.size() < checksMax) {
            int chunk = queue.chunk();
            boolean isCurrent = isCurrent(chunk, queue.dueMs(), urgency);
            queue.remove();
            if (isCurrent && (chunks.isEmpty() || chunks.getLast() != chunk)) {
                chunks.add(chunk);
            }
        }
        return chunks;
    }

    private boolean isCurrent(int chunk, long dueMs, Urgency urgency) {
        RepairRow row = world.rows().repair(chunk);
        return row != null && isIndexed(row) && row.dueMs() == dueMs && urgency(row) == urgency;
    }

    private boolean dispatch(int chunk, int position, Urgency urgency, long nowMs) {
        RepairRow row = world.rows().repair(chunk);
        if (row == null) {
            return false;
        }
        RepairDecision decision =
                world.rules().decide(world.shape().id(chunk), row, cluster, share, nowMs);
        switch (decision) {
            case Send(RepairScheduled command) -> {
                world.rules().begin(share, command, row.layout(), cluster);
                world.checker()
                        .commanded(repairer, chunk, row, command, longestWaitMs(urgency, nowMs));
                transition(chunk, row, row.withSent(command));
                world.measurements().commands++;
                world.history()
                        .add(Kind.COMMAND, nowMs, chunk, command.attempt(), fingerprint(command));
                commands.accept(chunk, command);
            }
            case Wait(IdleReason why, long untilMs) -> {
                if (why == IdleReason.BUDGET) {
                    return true;
                }
                if (RepairDecider.keepsPlace(why, position)) {
                    queue(urgency).add(row.dueMs(), chunk);
                    triedMs.put(urgency, nowMs);
                } else {
                    transition(chunk, row, row.withDue(untilMs));
                }
            }
            case Idle _ -> transition(chunk, row, row.withDue(0));
        }
        return false;
    }

    private static long fingerprint(RepairScheduled command) {
        long print = 0;
        for (ShardTarget target : command.targets()) {
            print = print * 1_000_003 + target.index() * 65_536L + RowShape.number(target.disk());
        }
        return print;
    }

    /** Returns how long the oldest more urgent chunk has been due. */
    private long longestWaitMs(Urgency than, long nowMs) {
        long longestMs = 0;
        for (Urgency urgency : Urgency.values()) {
            DueQueue queue = queue(urgency);
            if (urgency.rank() < than.rank()
                    && !queue.isEmpty()
                    && isCurrent(queue.chunk(), queue.dueMs(), urgency)) {
                long sinceMs = Math.max(queue.dueMs(), triedMs.getOrDefault(urgency, 0L));
                longestMs = Math.max(longestMs, nowMs - sinceMs);
            }
        }
        return longestMs;
    }
}
