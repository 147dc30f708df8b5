package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.chunk.core.ChunkFold;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.RepairDecider;
import io.cyxcloud.repair.core.RepairDecision;
import io.cyxcloud.repair.core.RepairFold;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.repair.core.TaskRepairLoad;
import io.cyxcloud.repair.core.Urgency;
import io.cyxcloud.repair.row.RepairRow;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's only access to production logic: every decision and fold goes through this class.
 * Tests override one rule with a faulty one to check that the simulator detects it. Not
 * thread-safe.
 */
class ProductionRules {
    private final RepairDecider decider;
    private final RepairLimits limits;
    private final RepairBudget budget;

    ProductionRules(SimulationPlan plan) {
        limits = plan.limits();
        budget = plan.budget();
        decider = new RepairDecider(limits);
    }

    MembershipDecider membership() {
        return membership(MembershipLimits.DEFAULT);
    }

    static MembershipDecider membership(MembershipLimits limits) {
        return new MembershipDecider(ClusterMap.EMPTY, limits, SimContext.PARTITIONS);
    }

    List<DiskEvent> observed(MembershipDecider membership, Heartbeat heartbeat, long nowMs) {
        return membership.onHeartbeat(heartbeat, nowMs);
    }

    List<DiskEvent> tick(MembershipDecider membership, long nowMs) {
        return membership.tick(nowMs);
    }

    /** Returns the nodes whose shards do not count. */
    List<DiskId> down(ClusterMap map) {
        return map.disks().stream()
                .filter(node -> !node.health().shardsAvailable())
                .map(DiskInfo::id)
                .toList();
    }

    ChunkRow fold(ChunkRow row, ShardEvent event) {
        return ChunkFold.apply(row, event);
    }

    ChunkTransition healthUpdate(ChunkId chunk, ChunkRow before, ChunkRow after, Set<DiskId> down) {
        return ChunkTransition.of(chunk, before, after, down);
    }

    /** Returns the surplus copies that can be deleted. */
    List<ShardHolder> spare(ChunkRow row, Set<DiskId> down) {
        return ChunkHealthEvaluator.surplusCopies(row, UnavailableDisks.down(down));
    }

    @Nullable RepairRow applyChunkEvent(
            @Nullable RepairRow row, ChunkEvent event, long emittedMs, long nowMs) {
        return RepairFold.apply(row, event, emittedMs, nowMs);
    }

    RepairRow applyOutcome(RepairRow row, RepairEvent event, long nowMs) {
        return RepairFold.apply(row, event, limits, nowMs);
    }

    RepairRow leaseEnded(RepairRow row, long nowMs) {
        return RepairFold.expireLease(row, limits, nowMs);
    }

    RepairCluster cluster(ClusterMap map) {
        return RepairCluster.over(map);
    }

    RepairLoad load() {
        return new RepairLoad(budget);
    }

    RepairDecision decide(
            ChunkId chunk, RepairRow row, RepairCluster cluster, TaskRepairLoad share, long nowMs) {
        return decider.decide(chunk, row, cluster, share, nowMs);
    }

    void begin(
            TaskRepairLoad share,
            RepairScheduled command,
            ChunkLayout survey,
            RepairCluster cluster) {
        share.begin(command, survey, false, cluster);
    }

    void end(TaskRepairLoad share, ChunkId chunk) {
        share.end(chunk);
    }

    List<ChunkId> overdue(TaskRepairLoad share, long nowMs) {
        return share.overdue(nowMs);
    }

    /** Returns whether any of the chunk's shards can be repaired. */
    boolean isRepairable(RepairRow row) {
        return Urgency.isActionable(row);
    }

    /** Returns the urgency of a repairable row. */
    Urgency urgency(RepairRow row) {
        return Urgency.of(row);
    }

    /** Returns the order in which a task processes urgencies. */
    List<Urgency> order() {
        return List.of(Urgency.values());
    }

    /** Returns whether an agent should still rebuild a commanded shard. */
    boolean isWanted(ChunkLocation location, ShardTarget target) {
        return location.health().missing().contains(target.index());
    }
}
