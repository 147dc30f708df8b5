package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.row.RepairRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the targets of each repair command and the repairs in flight alongside it. Not
 * thread-safe.
 */
final class RepairCommandChecker {
    private final SimulationPlan plan;
    private final SimEventQueue agenda;
    private final CodeTable code;
    private final Supplier<ClusterMap> map;

    /** Indexed by repair process, then keyed by chunk. */
    private final List<Map<Integer, RepairScheduled>> inFlight = new ArrayList<>();

    private final Map<DiskId, DiskInfo> nodes = new HashMap<>();
    private long epoch = -1;
    private int datacenters;

    RepairCommandChecker(
            SimulationPlan plan, SimEventQueue agenda, CodeTable code, Supplier<ClusterMap> map) {
        this.plan = plan;
        this.agenda = agenda;
        this.code = code;
        this.map = map;
        for (int i = 0; i < plan.repairers(); i++) {
            inFlight.add(new HashMap<>());
        }
    }

    void inFlight(int repairer, int chunk, @Nullable RepairScheduled command, int loadCount) {
        Map<Integer, RepairScheduled> ownRepairs = inFlight.get(repairer);
        if (command == null) {
            ownRepairs.remove(chunk);
        } else {
            ownRepairs.put(chunk, command);
        }
        check(
                loadCount == ownRepairs.size(),
                SimInvariant.IN_FLIGHT_COUNT,
                () ->
                        "the budget counts "
                                + loadCount
                                + " repairs in flight, but there are "
                                + ownRepairs.size());
    }

    void check(int repairer, RepairRow row, RepairScheduled command) {
        refresh();
        checkBudget(inFlight.get(repairer), row, command);
        for (ShardTarget target : command.targets()) {
            DiskInfo node = nodes.get(target.disk());
            check(
                    node != null && node.health() == DiskHealth.HEALTHY,
                    SimInvariant.TARGET,
                    () -> command + " to " + node);
        }
        checkPlacement(row, command);
        checkGrace(row, command);
    }

    private void refresh() {
        ClusterMap now = map.get();
        if (now.epoch() != epoch) {
            epoch = now.epoch();
            nodes.clear();
            now.disks().forEach(node -> nodes.put(node.id(), node));
            datacenters =
                    (int)
                            now.disks().stream()
                                    .filter(node -> node.health() != DiskHealth.OFFLINE)
                                    .map(node -> node.location().datacenter())
                                    .distinct()
                                    .count();
        }
    }

    /** Checks the budget, using the fractions that its documentation specifies. */
    private void checkBudget(
            Map<Integer, RepairScheduled> ownRepairs, RepairRow row, RepairScheduled command) {
        RepairBudget budget = plan.budget();
        int eighths = 8;
        if (survivesMoreThan(row, row.layout().scheme().repairThreshold())) {
            eighths = 4;
        } else if (survivesMoreThan(row, row.layout().scheme().writeQuorum())) {
            eighths = 6;
        }
        check(
                ownRepairs.size() < Math.max(1, budget.repairsMax() * eighths / 8),
                SimInvariant.BUDGET,
                () -> command + " with " + ownRepairs.size() + " already in flight");
        long bytes = bytes(command) + ownRepairs.values().stream().mapToLong(this::bytes).sum();
        Map<DiskId, Integer> byDisk = new HashMap<>();
        for (RepairScheduled other : ownRepairs.values()) {
            other.targets().forEach(target -> byDisk.merge(target.disk(), 1, Integer::sum));
        }
        check(
                ownRepairs.isEmpty() || bytes <= budget.bytesMax(),
                SimInvariant.BUDGET,
                () -> command + " brings the total to " + bytes + " bytes");
        for (ShardTarget target : command.targets()) {
            int before = byDisk.getOrDefault(target.disk(), 0);
            check(
                    before == 0
                            || (before < budget.repairsPerDiskMax()
                                    && (before + 1L) * plan.shardSizeBytes()
                                            <= budget.bytesPerDiskMax()),
                    SimInvariant.BUDGET,
                    () -> command + " with " + before + " already in flight to that node");
        }
    }

    /**
     * Returns whether the chunk survives more losses than the worst set of this many shards does.
     */
    private boolean survivesMoreThan(RepairRow row, int shards) {
        int all = (1 << plan.total()) - 1;
        int available = all & ~RowShape.mask(row.missing());
        return code.lossesSurvived(available) > code.lossesSurvived(all) - (plan.total() - shards);
    }

    private long bytes(RepairScheduled command) {
        int read =
                plan.storageClass()
                        .scheme()
                        .shardsRead(command.targets().stream().map(ShardTarget::index).toList());
        return (long) plan.shardSizeBytes() * (read + command.targets().size());
    }

    /**
     * Checks that no node becomes the sole holder of two shards and that no datacenter exceeds its
     * limit.
     */
    private void checkPlacement(RepairRow row, RepairScheduled command) {
        Map<Integer, Set<DiskId>> copies = new TreeMap<>();
        for (ShardHolder holder : row.layout().holders()) {
            DiskInfo node = nodes.get(holder.disk());
            if (holder.state() == ShardState.STORED
                    && node != null
                    && node.health().shardsAvailable()) {
                copies.computeIfAbsent(holder.index(), _ -> new HashSet<>()).add(holder.disk());
            }
        }
        command.targets().forEach(target -> copies.put(target.index(), Set.of(target.disk())));
        Map<DiskId, Integer> onDisk = new HashMap<>();
        Map<String, Integer> inDatacenter = new HashMap<>();
        for (Set<DiskId> nodesOf : copies.values()) {
            if (nodesOf.size() == 1) {
                onDisk.merge(nodesOf.iterator().next(), 1, Integer::sum);
            }
            Set<String> datacentersOf = new HashSet<>();
            nodesOf.forEach(node -> datacentersOf.add(datacenter(node)));
            if (datacentersOf.size() == 1) {
                inDatacenter.merge(datacentersOf.iterator().next(), 1, Integer::sum);
            }
        }
        int most = plan.storageClass().perDatacenterMax(datacenters);
        for (ShardTarget target : command.targets()) {
            check(
                    onDisk.getOrDefault(target.disk(), 0) == 1,
                    SimInvariant.TWO_ON_A_NODE,
                    () -> command + " of " + row);
            check(
                    inDatacenter.getOrDefault(datacenter(target.disk()), 0) <= most,
                    SimInvariant.DATACENTER,
                    () -> command + " of " + row);
        }
    }

    private String datacenter(DiskId id) {
        DiskInfo node = nodes.get(id);
        return node == null ? "" : node.location().datacenter();
    }

    private void checkGrace(RepairRow row, RepairScheduled command) {
        if (!survivesMoreThan(row, row.layout().scheme().repairThreshold())
                || row.sinceMs() + plan.limits().graceMs() <= agenda.nowMs()) {
            return;
        }
        for (ShardHolder holder : row.layout().holders()) {
            DiskInfo node = nodes.get(holder.disk());
            boolean mayReturn =
                    holder.state() == ShardState.STORED
                            && node != null
                            && node.health() != DiskHealth.OFFLINE;
            check(
                    !mayReturn
                            || command.targets().stream()
                                    .noneMatch(target -> target.index() == holder.index()),
                    SimInvariant.GRACE,
                    () -> command + " of " + row);
        }
    }

    private void check(boolean condition, SimInvariant check, Supplier<String> detail) {
        if (!condition) {
            throw new SimInvariantViolation(check, agenda.nowMs(), detail.get());
        }
    }
}
