package io.cyxcloud.server.metrics;

import io.cyxcloud.server.migration.core.MigrationTotals;
import io.micrometer.core.instrument.Counter;

/** The metrics of the migrations that one console runs. Thread-safe. */
public final class MigrationMeters {
    private final Counter versions;
    private final Counter bytes;
    private final Counter problems;

    public MigrationMeters(MeterGroup group) {
        versions = group.counter(Metric.MIGRATION_VERSIONS);
        bytes = group.counter(Metric.MIGRATION_BYTES);
        problems = group.counter(Metric.MIGRATION_PROBLEMS);
    }

    public void add(MigrationTotals increase) {
        versions.increment((double) increase.versions());
        bytes.increment((double) increase.bytes());
        problems.increment((double) increase.problems());
    }
}
