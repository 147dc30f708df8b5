package io.cyxcloud.infra.simulate;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import java.util.function.Supplier;

/**
 * The state shared by the components of one simulation. Not thread-safe.
 */
record World(
        SimulationPlan plan,
        Agenda agenda,
        Chance chance,
        SimLog log,
        History history,
        Rules rules,
        Fleet fleet,
        Supplier<ClusterMap> map,
        RowShape shape,
        Rows rows,
        Disks disks,
        Measured measured,
        Watch watch) {
    /**
 * The partition count for commands, chunk events and outcomes. A chunk always maps to the same partition.
 */
    static final int PARTITIONS = 16;

    static int partition(int chunk) {
        return Math.floorMod(chunk, PARTITIONS);
    }

    long nowMs() {
        return agenda.nowMs();
    }

    SimNode node(NodeId id) {
        return fleet.node(id);
    }
}
