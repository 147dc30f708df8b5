package io.cyxcloud.server.metrics;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.core.MigrationTotals;
import io.cyxcloud.jobs.packing.PackerCounts;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MultiGauge;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of a worker. It counts its own migrations, packing and transitions, and reports the
 * replication and snapshots of all buckets. Thread-safe.
 */
public final class JobMeters {
    private static final Duration PERIOD = Duration.ofSeconds(5);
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

    private final PackerCounts packed = new PackerCounts();
    private final PackerCounts transitioned = new PackerCounts();
    private final JobStore store;
    private final Counter versions;
    private final Counter bytes;
    private final Counter problems;
    private volatile CloneCollector.Pass latest = new CloneCollector.Pass(0, 0, false);
    private volatile long failingCount;

    public JobMeters(MeterGroup group, JobStore store) {
        this.store = store;
        this.versions = group.counter(Metric.MIGRATION_VERSIONS);
        this.bytes = group.counter(Metric.MIGRATION_BYTES);
        this.problems = group.counter(Metric.MIGRATION_PROBLEMS);
        VALUES.keySet().forEach(metric -> gauges.put(metric, group.multiGauge(metric)));
        group.gauge(Metric.SNAPSHOTS, () -> latest.snapshotCount());
        group.gauge(Metric.FORKS, () -> latest.forkCount());
        group.gauge(Metric.SNAPSHOT_SCHEDULES_FAILING, () -> failingCount);
        group.functionCounter(Metric.PACKER_VERSIONS, packed.versions()::sum);
        group.functionCounter(Metric.PACKER_WRITTEN_BYTES, packed.bytes()::sum);
        group.functionCounter(Metric.PACKER_FAILURES, packed.failures()::sum);
        group.functionCounter(Metric.TRANSITION_VERSIONS, transitioned.versions()::sum);
        group.functionCounter(Metric.TRANSITION_WRITTEN_BYTES, transitioned.bytes()::sum);
        group.functionCounter(Metric.TRANSITION_FAILURES, transitioned.failures()::sum);
    }

    public PackerCounts packed() {
        return packed;
    }

    public PackerCounts transitioned() {
        return transitioned;
    }

    public void add(MigrationTotals increase) {
        versions.increment((double) increase.versions());
        bytes.increment((double) increase.bytes());
        problems.increment((double) increase.problems());
    }

    public void swept(CloneCollector.Pass pass) {
        latest = pass;
    }

    /** Reads the jobs, and returns the time until the next call. Blocking. */
    public Duration refresh() {
        failingCount =
                store.list(JobKind.SCHEDULE.id(""), "", true)
                        .filter(job -> !job.progress().problem().isEmpty())
                        .count();
        List<ReplicationProgress> buckets = ReplicationProgress.readAll(store.metadata());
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
        return PERIOD;
    }
}
