package io.cyxcloud.server.status.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The overall health of the cluster and the reasons for it.
 *
 * @param reasons human-readable reasons, most severe first; empty when healthy
 */
public record HealthVerdict(State state, List<String> reasons) {
    /**
     * A node that is fuller than this needs attention, because the other nodes are filling up too.
     */
    static final double FILL_MAX = 0.9;

    /** Health states in order of increasing severity. */
    public enum State {
        /** All data has full redundancy. */
        HEALTHY(0),
        /** Reads and writes work, but redundancy or free capacity is reduced. */
        DEGRADED(1),
        /** Some data is unreadable, writes are impossible, or the state is unknown. */
        UNAVAILABLE(2);

        private final int exitStatus;

        State(int exitStatus) {
            this.exitStatus = exitStatus;
        }

        /** Returns the exit status of {@code cyxcloud status}. */
        public int exitStatus() {
            return exitStatus;
        }
    }

    public HealthVerdict {
        reasons = List.copyOf(reasons);
        if ((state == State.HEALTHY) != reasons.isEmpty()) {
            throw new IllegalArgumentException(state + " for " + reasons);
        }
    }

    /**
     * Evaluates the cluster's health.
     *
     * @param redundancy null if the metadata service did not respond
     */
    public static HealthVerdict of(
            ClusterMap map, List<NodeStatus> nodes, @Nullable RedundancySummary redundancy) {
        List<String> critical = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        if (redundancy == null) {
            critical.add("chunk health is unknown: the metadata service did not respond");
        } else {
            add(critical, redundancy.lostCount(), "chunk cannot be read", "chunks cannot be read");
            add(
                    warnings,
                    redundancy.criticalCount(),
                    "chunk may not survive another loss",
                    "chunks may not survive another loss");
            add(
                    warnings,
                    redundancy.degradedCount(),
                    "chunk is missing shards",
                    "chunks are missing shards");
        }
        if (nodes.isEmpty()) {
            critical.add("there are no nodes");
        }
        checkWritable(map, nodes.size(), critical);
        add(warnings, count(nodes, NodeHealth.FAILED), "node has failed", "nodes have failed");
        add(warnings, count(nodes, NodeHealth.SUSPECTED), "node is silent", "nodes are silent");
        long withDiskProblems =
                nodes.stream()
                        .filter(node -> node.info().health() == NodeHealth.DEGRADED)
                        .filter(node -> !node.problem().isEmpty() && !node.info().full())
                        .count();
        add(warnings, withDiskProblems, "node has an unhealthy disk", "nodes have unhealthy disks");
        add(
                warnings,
                count(nodes, NodeHealth.DEGRADED)
                        - withDiskProblems
                        - map.fullCount(), // Full nodes have their own alert.
                "node is slow or unreachable",
                "nodes are slow or unreachable");
        add(
                warnings,
                nodes.stream().filter(node -> node.usedFraction() > FILL_MAX).count(),
                "node is more than 90 % full",
                "nodes are more than 90 % full");
        for (NodeStatus node : nodes) {
            if (node.info().health().acceptsShards()
                    && node.heartbeat() != null
                    && node.heartbeat().scrubPermille() == Heartbeat.SUSPECT) {
                warnings.add(node.info().id() + " has damaged files, and is checking its shards");
            }
        }
        State state =
                !critical.isEmpty()
                        ? State.UNAVAILABLE
                        : warnings.isEmpty() ? State.HEALTHY : State.DEGRADED;
        critical.addAll(warnings);
        return new HealthVerdict(state, critical);
    }

    /**
     * Adds the alerts' messages as reasons, critical ones first, and worsens the state to match.
     */
    public HealthVerdict with(List<Alert> alerts) {
        List<String> all = new ArrayList<>();
        alerts.stream().filter(Alert::critical).map(Alert::message).forEach(all::add);
        boolean unavailable = state == State.UNAVAILABLE || !all.isEmpty();
        all.addAll(reasons);
        alerts.stream().filter(alert -> !alert.critical()).map(Alert::message).forEach(all::add);
        return all.isEmpty()
                ? this
                : new HealthVerdict(unavailable ? State.UNAVAILABLE : State.DEGRADED, all);
    }

    /** Returns the verdict for a cluster that cannot be queried at all. */
    public static HealthVerdict unreachable(String reason) {
        return new HealthVerdict(State.UNAVAILABLE, List.of(reason));
    }

    /** Checks that a default PUT would reach its write quorum. */
    private static void checkWritable(ClusterMap map, int members, List<String> critical) {
        StorageClass standard = StandardClass.of(map);
        int needed = standard.scheme().writeQuorum();
        int usable = StandardClass.storableShards(map, node -> node.health().acceptsShards());
        if (members > 0 && usable < needed) {
            critical.add(
                    "%d nodes accept shards: a write of class %s needs %d"
                                    .formatted(map.healthyCount(), standard.name(), needed)
                            + (usable < map.healthyCount() ? ", spread over more hosts" : ""));
        }
    }

    private static long count(List<NodeStatus> nodes, NodeHealth health) {
        return nodes.stream().filter(node -> node.info().health() == health).count();
    }

    private static void add(List<String> reasons, long count, String one, String many) {
        if (count > 0) {
            reasons.add(count + " " + (count == 1 ? one : many));
        }
    }
}
