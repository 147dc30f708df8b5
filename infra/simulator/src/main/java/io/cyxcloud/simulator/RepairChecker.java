package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.repair.row.RepairRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks each chunk event and repair step against its own independent record. It uses none of the
 * rules that it checks. Not thread-safe.
 */
final class RepairChecker {
    /** The longest that a more urgent repair may have been due when a less urgent one starts. */
    private static final long WAITING_MS_MAX = 10_000;

    private record OpenCommand(RepairScheduled command, Set<Integer> completed) {}

    private record EndedCommand(long atMs, int available) {}

    private final SimulationPlan plan;
    private final SimEventQueue agenda;
    private final CodeTable code;
    private final RepairCommandChecker commands;
    private final Map<Integer, OpenCommand> open = new HashMap<>();
    private final Map<Integer, EndedCommand> ended = new HashMap<>();

    RepairChecker(
            SimulationPlan plan,
            SimEventQueue agenda,
            CodeTable code,
            RepairCommandChecker commands) {
        this.plan = plan;
        this.agenda = agenda;
        this.code = code;
        this.commands = commands;
    }

    /** Checks an emitted chunk event against the chunk's new row. */
    void onEmitted(ChunkEvent event, ChunkRow row, Set<DiskId> down) {
        Set<Integer> available = new HashSet<>();
        Set<Integer> missing = new HashSet<>();
        for (ShardHolder holder : row.holders()) {
            if (holder.state() == ShardState.STORED && !down.contains(holder.disk())) {
                available.add(holder.index());
            } else {
                missing.add(holder.index());
            }
        }
        missing.removeAll(available);
        int total = plan.total();
        boolean matches =
                switch (event) {
                    case ChunkDegraded degraded ->
                            degraded.availableCount() == available.size()
                                    && missing.equals(Set.copyOf(degraded.missing()));
                    case ChunkLost lost ->
                            available.size() == lost.availableCount()
                                    && !code.isDecodable(RowShape.mask(available));
                    case ChunkComplete _ -> available.size() == total;
                    case ChunkEvent.QuorumSatisfied _,
                            ChunkEvent.ShardsDraining _,
                            ChunkEvent.QuorumMissing _,
                            ChunkEvent.ChunkReleased _ ->
                            false;
                };
        check(
                matches,
                SimInvariant.HEALTH_MATCHES_HOLDERS,
                () -> event + ", but the available shards are " + available + " of " + row);
    }

    /** Records that repair has consumed a chunk event. */
    void onConsumed(int chunk, ChunkEvent event) {
        if (event instanceof ChunkComplete) {
            open.remove(chunk);
            ended.remove(chunk);
        } else if (event instanceof ChunkDegraded degraded) {
            EndedCommand last = ended.get(chunk);
            if (last != null && degraded.availableCount() < last.available()) {
                ended.remove(chunk);
            } else if (last != null) {
                ended.put(chunk, new EndedCommand(last.atMs(), degraded.availableCount()));
            }
        }
    }

    /** Records that repair has consumed an outcome for a degraded chunk. */
    void ended(int chunk, RepairEvent outcome, int available) {
        OpenCommand last = open.get(chunk);
        ShardTarget target =
                new ShardTarget(
                        outcome.shard().index(),
                        switch (outcome) {
                            case ShardRelocated moved -> moved.to();
                            case RepairFailed failed -> failed.target();
                            case RepairCancelled cancelled -> cancelled.target();
                        });
        int attempt =
                switch (outcome) {
                    case ShardRelocated _ -> 0;
                    case RepairFailed failed -> failed.attempt();
                    case RepairCancelled cancelled -> cancelled.attempt();
                };
        if (last != null
                && (attempt == 0 || attempt == last.command().attempt())
                && last.command().targets().contains(target)) {
            last.completed().add(target.index());
            if (last.completed().size() == last.command().targets().size()) {
                endCommand(chunk, available);
            }
        }
    }

    void leaseEnded(int chunk, int available) {
        endCommand(chunk, available);
    }

    private void endCommand(int chunk, int available) {
        OpenCommand last = open.remove(chunk);
        if (last != null) {
            check(
                    last.completed().size() == last.command().targets().size()
                            || last.command().leaseEndMs() <= agenda.nowMs(),
                    SimInvariant.SINGLE_OWNER,
                    () -> "the lease ended early for " + last.command());
            ended.put(chunk, new EndedCommand(agenda.nowMs(), available));
        }
    }

    /**
     * Checks a command that is being sent.
     *
     * @param waitingMs how long a more urgent chunk of the same task has been due
     */
    void commanded(
            int repairer, int chunk, RepairRow row, RepairScheduled command, long waitingMs) {
        long nowMs = agenda.nowMs();
        OpenCommand last = open.get(chunk);
        check(
                last == null || last.command().leaseEndMs() <= nowMs,
                SimInvariant.SINGLE_OWNER,
                () -> command + " while " + last);
        check(
                command.leaseEndMs() > nowMs
                        && command.leaseEndMs() <= nowMs + plan.limits().leaseMs(),
                SimInvariant.SINGLE_OWNER,
                () -> "invalid lease in " + command);
        EndedCommand before = ended.get(chunk);
        check(
                row.notBeforeMs() <= nowMs
                        && (before == null || before.atMs() + plan.limits().backoffMs() <= nowMs),
                SimInvariant.BACKOFF,
                () -> command + " after " + before);
        check(
                waitingMs <= WAITING_MS_MAX,
                SimInvariant.URGENCY,
                () -> command + " while a more urgent repair has waited " + waitingMs + " ms");
        commands.check(repairer, row, command);
        open.put(chunk, new OpenCommand(command, new HashSet<>()));
    }

    /** Records the command now in flight for a chunk, or null if there is none. */
    void inFlight(int repairer, int chunk, @Nullable RepairScheduled command, int loadCount) {
        commands.inFlight(repairer, chunk, command, loadCount);
    }

    /** Checks that a shard that an agent is about to rebuild is unavailable. */
    void rebuilds(ChunkLocation location, ShardTarget target, Set<DiskId> down) {
        boolean isAvailable =
                location.shards().stream()
                        .anyMatch(shard ->
                                shard.index() == target.index()
                                        && shard.acknowledged()
                                        && !down.contains(shard.disk()));
        check(!isAvailable, SimInvariant.NEEDLESS_REBUILD, () -> target + " of " + location);
    }

    private void check(boolean condition, SimInvariant check, Supplier<String> detail) {
        if (!condition) {
            throw new SimInvariantViolation(check, agenda.nowMs(), detail.get());
        }
    }
}
