package io.cyxcloud.infra.metrics;

import io.cyxcloud.events.query.AlertKind;
import io.cyxcloud.events.query.ChunkCount;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.infra.status.core.ClusterStatus;
import io.cyxcloud.infra.status.core.NodeStatus;
import io.cyxcloud.infra.status.core.Redundancy;
import io.cyxcloud.infra.status.core.Verdict;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Cluster-wide metrics, published by the process that polls the cluster for the console. Unknown values are omitted rather than reported stale.
 */
public final class ClusterMeters {
    private final MultiGauge chunks;
    private final MultiGauge nodes;
    private final MultiGauge nodeUsed;
    private final MultiGauge nodeCapacity;
    private volatile Verdict.State state = Verdict.State.UNAVAILABLE;
    private volatile @Nullable ClusterStatus seen;

    public ClusterMeters(MeterGroup group) {
        group.gauge(
                "cyxcloud.cluster.state",
                "Cluster state as in 'cyxcloud status'. 0: healthy, 1: degraded, 2: unavailable",
                Tags.empty(),
                () -> state.exitStatus());
        this.chunks =
                group.table(
                        "cyxcloud.cluster.chunks",
                        "Chunks by storage class, available shards and state");
        this.nodes = group.table("cyxcloud.cluster.nodes", "Nodes by health");
        this.nodeUsed = group.table("cyxcloud.cluster.node.used.bytes", "Bytes on each node");
        this.nodeCapacity =
                group.table("cyxcloud.cluster.node.capacity.bytes", "Bytes each node may store");
        for (AlertKind kind : AlertKind.values()) {
            group.gauge(
                    "cyxcloud.cluster.alerts",
                    "Active alerts by kind; 'cyxcloud status' shows their messages",
                    Tags.of("kind", MeterGroup.text(kind)),
                    () -> alertCount(kind));
        }
        gauge(
                group,
                "repairs",
                "Chunks being repaired or moved, according to the log",
                status -> status.repairs().size());
        gauge(
                group,
                "objects",
                "Number of current object versions",
                status ->
                        status.stored() == null
                                ? Double.NaN
                                : (double) status.stored().objectCount());
        gauge(
                group,
                "stored.bytes",
                "Logical size of all objects in bytes",
                status ->
                        status.stored() == null
                                ? Double.NaN
                                : (double) status.stored().sizeBytes());
    }

    /**
 * Updates the metrics from a status poll.
 */
    public void seen(ClusterStatus status) {
        seen = status;
        state = status.verdict().state();
        Redundancy redundancy = status.redundancy();
        chunks.register(redundancy == null ? List.of() : rows(redundancy), true);
        List<Row<?>> health = new ArrayList<>();
        for (NodeHealth one : NodeHealth.values()) {
            long count = status.nodes().stream().filter(n -> n.info().health() == one).count();
            health.add(Row.of(Tags.of("health", MeterGroup.text(one)), count));
        }
        nodes.register(health, true);
        nodeUsed.register(ofNodes(status, NodeStatus::usedBytes), true);
        nodeCapacity.register(ofNodes(status, NodeStatus::capacityBytes), true);
    }

    /**
 * Clears the metrics after a failed poll.
 */
    public void unseen() {
        seen = null;
        state = Verdict.State.UNAVAILABLE;
        for (MultiGauge table : List.of(chunks, nodes, nodeUsed, nodeCapacity)) {
            table.register(List.of(), true);
        }
    }

    private double alertCount(AlertKind kind) {
        ClusterStatus status = seen;
        return status == null
                ? Double.NaN
                : (double) status.alerts().stream().filter(alert -> alert.kind() == kind).count();
    }

    private void gauge(
            MeterGroup group, String name, String about, ToDoubleFunction<ClusterStatus> value) {
        group.gauge(
                "cyxcloud.cluster." + name,
                about,
                Tags.empty(),
                () -> {
                    ClusterStatus status = seen;
                    return status == null ? Double.NaN : value.applyAsDouble(status);
                });
    }

    private static List<Row<?>> ofNodes(ClusterStatus status, ToDoubleFunction<NodeStatus> value) {
        return status.nodes().stream()
                .filter(node -> node.heartbeat() != null)
                .<Row<?>>map(node ->
                        Row.of(
                                Tags.of("node", node.info().id().value()),
                                value.applyAsDouble(node)))
                .toList();
    }

    private static List<Row<?>> rows(Redundancy redundancy) {
        Map<Tags, Long> counts = new LinkedHashMap<>();
        for (Redundancy.OfClass one : redundancy.classes()) {
            for (ChunkCount level : one.levels()) {
                Tags tags =
                        Tags.of(
                                "class",
                                level.storageClass(),
                                "left",
                                String.valueOf(level.leftCount()),
                                "state",
                                state(level));
                counts.merge(tags, level.chunkCount(), Long::sum);
            }
        }
        return counts.entrySet().stream()
                .<Row<?>>map(one -> Row.of(one.getKey(), one.getValue()))
                .toList();
    }

    private static String state(ChunkCount level) {
        if (level.leftCount() == level.shardCount()) {
            return "whole";
        }
        if (level.settling()) {
            return "settling";
        }
        return level.lossesSurvived() > 0
                ? "degraded"
                : level.lossesSurvived() == 0 ? "critical" : "lost";
    }
}
