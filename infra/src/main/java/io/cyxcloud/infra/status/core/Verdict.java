package io.cyxcloud.infra.status.core;

import io.cyxcloud.events.query.Alert;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.StorageClass;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The overall health of the cluster and the reasons for it.
 * @param reasons human-readable reasons, most severe first; empty when healthy
 */
public record Verdict(State state, List<String> reasons) {
    /**
 * A node that is fuller than this needs attention, because the other nodes are filling up too.
 */
    static final double FILL_MAX = 0.9;

    /**
 * Health states in order of increasing severity.
 */
    public enum State {
        /**
 * All data has full redundancy.
 */
        HEALTHY(0),
        /**
 * Reads and writes work, but redundancy or free capacity is reduced.
 */
        DEGRADED(1),
        /**
 * Some data is unreadable, writes are impossible, or the state is unknown.
 */
        UNAVAILABLE(2);

        private final int exitStatus;

        State(int exitStatus) {
            this.exitStatus = exitStatus;
        }

        /**
 * Returns the exit status of {@code cyxcloud status}.
 */
        public int exitStatus() {
            return exitStatus;
        }
    }

    public Verdict {
        reasons = List.copyOf(reasons);
        if ((state == State.HEALTHY) != reasons.isEmpty()) {
            throw new IllegalArgumentException(state + " for " + reasons);
        }
    }

    /**
 * Evaluates the cluster's health.
 * @param redundancy null if the metadata service did not respond
 */
    public static Verdict of(
            ClusterMap map, List<NodeStatus> nodes, @Nullable Redundancy redundancy) {
        List<String> grave = new ArrayList<>();
        List<String> bad = new ArrayList<>();
        if (redundancy == null) {
            grave.add("chunk health is unknown: the metadata service did not respond");
        } else {
            add(grave, redundancy.lostCount(), "chunk cannot be read", "chunks cannot be read");
            add(
                    bad,
                    redundancy.criticalCount(),
                    "chunk may not survive another loss",
                    "chunks may not survive another loss");
            add(bad, redundancy.degradedCount(), "chunk is missing shards", "chunks are missing shards");
        }
        if (nodes.isEmpty()) {
            grave.add("there are no nodes");
        }
        canBeWritten(map, nodes.size(), grave);
        add(bad, count(nodes, NodeHealth.FAILED), "node has failed", "nodes have failed");
        add(bad, count(nodes, NodeHealth.SUSPECTED), "node is silent", "nodes are silent");
        long unsound =
                nodes.stream()
                        .filter(node -> node.info().health() == NodeHealth.DEGRADED)
                        .filter(node -> !node.complaint().isEmpty() && !node.info().full())
                        .count();
        add(
                bad,
                unsound,
                "node has an unhealthy disk",
                "nodes have unhealthy disks");
        add(
                bad,
                count(nodes, NodeHealth.DEGRADED) - unsound - map.fullCount(), // Full nodes have their own alert.
                "node is slow or unreachable",
                "nodes are slow or unreachable");
        add(
                bad,
                nodes.stream().filter(node -> node.fill() > FILL_MAX).count(),
                "node is more than 90 % full",
                "nodes are more than 90 % full");
        State state =
                !grave.isEmpty()
                        ? State.UNAVAILABLE
                        : bad.isEmpty() ? State.HEALTHY : State.DEGRADED;
        grave.addAll(bad);
        return new Verdict(state, grave);
    }

    /**
     * Adds the alerts' messages as reasons, critical ones first, and worsens the state to match.
     */
    public Verdict with(List<Alert> alerts) {
        List<String> all = new ArrayList<>();
        alerts.stream().filter(Alert::critical).map(Alert::message).forEach(all::add);
        boolean unavailable = state == State.UNAVAILABLE || !all.isEmpty();
        all.addAll(reasons);
        alerts.stream().filter(alert -> !alert.critical()).map(Alert::message).forEach(all::add);
        return all.isEmpty()
                ? this
                : new Verdict(unavailable ? State.UNAVAILABLE : State.DEGRADED, all);
    }

    /**
 * Returns the verdict for a cluster that cannot be queried at all.
 */
    public static Verdict unreachable(String why) {
        return new Verdict(State.UNAVAILABLE, List.of(why));
    }

    /**
 * Checks the write quorum. A cluster that is too small for STANDARD is checked against the smallest class.
 */
    private static void canBeWritten(ClusterMap map, int members, List<String> grave) {
        StorageClass usual =
                members >= StorageClass.STANDARD.scheme().totalShards()
                        ? StorageClass.STANDARD
                        : StorageClass.COMPACT;
        int needed = usual.scheme().writeQuorum();
        if (members > 0 && map.healthyCount() < needed) {
            grave.add(
                    "%d nodes accept shards: a write of class %s needs %d".formatted(map.healthyCount(), usual.name(), needed));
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
