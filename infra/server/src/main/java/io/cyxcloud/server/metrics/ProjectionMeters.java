package io.cyxcloud.server.metrics;

import io.micrometer.core.instrument.Tags;

import java.util.OptionalLong;
import java.util.function.Supplier;

/** Exports the lag of the PostgreSQL projection. */
public final class ProjectionMeters {
    private ProjectionMeters() {}

    /**
     * Registers the lag gauge.
     *
     * @param lag the lag in records; empty if unknown, which is exported as NaN
     */
    public static void watch(MeterGroup group, Supplier<OptionalLong> lag) {
        group.gauge(
                "cyxcloud.projection.behind.records",
                "Records in the log that are not yet applied to the PostgreSQL tables; NaN if"
                    + " unknown",
                Tags.empty(),
                () -> {
                    OptionalLong known = lag.get();
                    return known.isPresent() ? known.getAsLong() : Double.NaN;
                });
    }
}
