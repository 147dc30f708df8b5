package io.cyxcloud.simulator;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import java.util.function.Supplier;

/** The state shared by the components of one simulation. Not thread-safe. */
record SimContext(
        SimulationPlan plan,
        SimEventQueue eventQueue,
        KeyedRandom random,
        SimLog log,
        HistoryDigest history,
        ProductionRules rules,
        SimFleet fleet,
        Supplier<ClusterMap> map,
        RowShape shape,
        SimRowStore rows,
        SimDisks disks,
        SimMeasurements measurements,
        RepairChecker checker) {
    /**
     * The partition count for commands, chunk events and outcomes. A chunk always maps to the same
     * partition.
     */
    static final int PARTITIONS = 16;

    static int partition(int chunk) {
        return Math.floorMod(chunk, PARTITIONS);
    }

    long nowMs() {
        return eventQueue.nowMs();
    }

    SimNode node(DiskId id) {
        return fleet.node(id);
    }
}
