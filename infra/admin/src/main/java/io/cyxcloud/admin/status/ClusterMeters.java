package io.cyxcloud.admin.status;

import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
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
 * Cluster-wide metrics, published by the process that polls the cluster for the console. Unknown
 * values are omitted rather than reported stale.
 */
public final class ClusterMeters {
    private final MultiGauge chunks;
    private final MultiGauge disks;
    private final MultiGauge diskUsed;
    private final MultiGauge diskCapacity;
    private volatile HealthVerdict.State state = HealthVerdict.State.UNAVAILABLE;
    private volatile @Nullable ClusterStatus latest;
    private volatile Runnable scrapeListener = () -> {};

    public ClusterMeters(MeterGroup group) {
        group.beforeScrape(() -> scrapeListener.run());
        group.gauge(Metric.CLUSTER_STATE, () -> state.exitStatus());
        this.chunks = group.multiGauge(Metric.CLUSTER_CHUNKS);
        this.disks = group.multiGauge(Metric.CLUSTER_DISKS);
        this.diskUsed = group.multiGauge(Metric.CLUSTER_DISK_USED_BYTES);
        this.diskCapacity = group.multiGauge(Metric.CLUSTER_DISK_CAPACITY_BYTES);
        for (AlertKind kind : AlertKind.values()) {
            group.gauge(Metric.CLUSTER_ALERTS, () -> alertCount(kind), kind);
        }
        gauge(
                group,
                Metric.CLUSTER_PURGES_PENDING,
                status -> status.purges() == null ? Double.NaN : (double) status.purges().count());
        gauge(
                group,
                Metric.CLUSTER_PURGE_AGE_SECONDS,
                status -> status.purges() == null ? Double.NaN : status.purges().ageMs() / 1e3);
        gauge(
                group,
                Metric.CLUSTER_REENCODE_PENDING_BYTES,
                status ->
                        status.redundancy() == null || status.redundancy().recounting()
                                ? Double.NaN
                                : (double) status.storedSchemes().bytesLeft());
        gauge(group, Metric.CLUSTER_REPAIRS, status -> status.repairs().size());
        gauge(
                group,
                Metric.CLUSTER_OBJECTS,
                status ->
                        status.stored() == null
                                ? Double.NaN
                                : (double) status.stored().objectCount());
        gauge(
                group,
                Metric.CLUSTER_STORED_BYTES,
                status ->
                        status.stored() == null
                                ? Double.NaN
                                : (double) status.stored().sizeBytes());
    }

    /** Sets the listener that runs before each scrape. It must not block. */
    public void onScrape(Runnable listener) {
        scrapeListener = listener;
    }

    /** Updates the metrics from a status poll. */
    public void update(ClusterStatus status) {
        latest = status;
        state = status.verdict().state();
        RedundancySummary redundancy = status.redundancy();
        chunks.register(redundancy == null ? List.of() : rows(redundancy), true);
        List<Row<?>> health = new ArrayList<>();
        for (DiskHealth one : DiskHealth.values()) {
            long count = status.disks().stream().filter(n -> n.info().health() == one).count();
            health.add(Row.of(Metric.CLUSTER_DISKS.tags(one), count));
        }
        disks.register(health, true);
        diskUsed.register(
                diskRows(Metric.CLUSTER_DISK_USED_BYTES, status, DiskStatus::usedBytes), true);
        diskCapacity.register(
                diskRows(Metric.CLUSTER_DISK_CAPACITY_BYTES, status, DiskStatus::capacityBytes),
                true);
    }

    /** Clears the metrics after a failed poll. */
    public void clear() {
        latest = null;
        state = HealthVerdict.State.UNAVAILABLE;
        for (MultiGauge table : List.of(chunks, disks, diskUsed, diskCapacity)) {
            table.register(List.of(), true);
        }
    }

    private double alertCount(AlertKind kind) {
        ClusterStatus status = latest;
        return status == null
                ? Double.NaN
                : (double) status.alerts().stream().filter(alert -> alert.kind() == kind).count();
    }

    private void gauge(MeterGroup group, Metric metric, ToDoubleFunction<ClusterStatus> value) {
        group.gauge(
                metric,
                () -> {
                    ClusterStatus status = latest;
                    return status == null ? Double.NaN : value.applyAsDouble(status);
                });
    }

    private static List<Row<?>> diskRows(
            Metric metric, ClusterStatus status, ToDoubleFunction<DiskStatus> value) {
        return status.disks().stream()
                .filter(disk -> disk.heartbeat() != null)
                .<Row<?>>map(disk ->
                        Row.of(metric.tags(disk.info().id().value()), value.applyAsDouble(disk)))
                .toList();
    }

    static List<Row<?>> rows(RedundancySummary redundancy) {
        Map<Tags, Long> counts = new LinkedHashMap<>();
        for (RedundancySummary.ClassLevels one : redundancy.classes()) {
            for (ChunkCount level : one.levels()) {
                Tags tags =
                        Metric.CLUSTER_CHUNKS.tags(
                                level.storageClass(),
                                level.availableCount(),
                                state(level, redundancy.recounting()));
                counts.merge(tags, level.chunkCount(), Long::sum);
            }
        }
        if (redundancy.recounting()) {
            // The alert needs a series even if every chunk is degraded or omitted.
            counts.putIfAbsent(
                    Metric.CLUSTER_CHUNKS.tags(ChunkCoding.UNKNOWN.storageClass(), 0, "unknown"),
                    0L);
        }
        return counts.entrySet().stream()
                .<Row<?>>map(one -> Row.of(one.getKey(), one.getValue()))
                .toList();
    }

    static String state(ChunkCount level, boolean isRecounting) {
        if (isRecounting && !level.isDegraded()) {
            return "unknown";
        }
        if (level.availableCount() == level.shardCount()) {
            return "healthy";
        }
        if (level.settling()) {
            return "settling";
        }
        return level.lossesSurvived() > 0 || level.lostBackup()
                ? "degraded"
                : level.lossesSurvived() == 0 ? "critical" : "lost";
    }
}
