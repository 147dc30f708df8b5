package io.cyxcloud.server.metrics;

import io.cyxcloud.server.replication.ReplicationProgress;
import io.cyxcloud.server.replication.ReplicationWorker;
import io.cyxcloud.server.snapshot.SnapshotWorker;
import io.micrometer.core.instrument.MultiGauge;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** The metrics of replication and snapshots, which every console reports. Thread-safe. */
public final class ProtectionMeters implements ReplicationWorker.Listener {
    private static final Map<Metric, ToDoubleFunction<ReplicationProgress>> VALUES =
            Map.of(
                    Metric.REPLICATION_RECOVERY_POINT_SECONDS,
                    one -> one.recoveryPointMs() / 1000.0,
                    Metric.REPLICATION_PENDING_VERSIONS,
                    ReplicationProgress::pendingVersions,
                    Metric.REPLICATION_PENDING_BYTES,
                    ReplicationProgress::pendingBytes,
                    Metric.REPLICATION_FAILED_VERSIONS,
                    ReplicationProgress::failedVersions);

    private final Map<Metric, MultiGauge> gauges = new EnumMap<>(Metric.class);

    public ProtectionMeters(MeterGroup group, SnapshotWorker snapshots) {
        VALUES.keySet().forEach(metric -> gauges.put(metric, group.multiGauge(metric)));
        group.gauge(Metric.SNAPSHOTS, () -> snapshots.latest().snapshotCount());
        group.gauge(Metric.FORKS, () -> snapshots.latest().forkCount());
        group.gauge(Metric.SNAPSHOT_SCHEDULES_FAILING, snapshots::failingCount);
    }

    @Override
    public void onProgress(List<ReplicationProgress> buckets) {
        VALUES.forEach((metric, value) ->
                Objects.requireNonNull(gauges.get(metric))
                        .register(
                                buckets.stream()
                                        .<MultiGauge.Row<?>>map(one ->
                                                MultiGauge.Row.of(
                                                        metric.tags(one.bucket()),
                                                        value.applyAsDouble(one)))
                                        .toList(),
                                true));
    }
}
