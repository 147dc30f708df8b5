package io.cyxcloud.simulator;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All simulated machines, whether or not membership knows of them. Not thread-safe. */
final class SimFleet {
    private final SimulationPlan plan;
    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<DiskId, SimNode> byId = new HashMap<>();

    SimFleet(SimulationPlan plan, long nowMs) {
        this.plan = plan;
        for (int i = 0; i < plan.nodes(); i++) {
            int datacenter = i % plan.datacenters();
            int rack = i / plan.datacenters() % plan.racks();
            add(new DiskLocation("dc" + (datacenter + 1), "rack" + (rack + 1)), nowMs);
        }
    }

    SimNode add(DiskLocation location, long nowMs) {
        SimNode node = new SimNode(nodes.size(), location, plan.disks(), nowMs);
        nodes.add(node);
        byId.put(node.id, node);
        return node;
    }

    List<SimNode> nodes() {
        return nodes;
    }

    SimNode node(int number) {
        return nodes.get(number);
    }

    SimNode node(DiskId id) {
        SimNode node = byId.get(id);
        if (node == null) {
            throw new IllegalStateException("unknown node " + id);
        }
        return node;
    }

    List<SimNode> rack(int rack) {
        SimNode sample = nodes.get(rack);
        return nodes.stream().filter(node -> node.location.equals(sample.location)).toList();
    }

    List<SimNode> datacenter(int datacenter) {
        String name = "dc" + (datacenter + 1);
        return nodes.stream().filter(node -> node.location.datacenter().equals(name)).toList();
    }
}
