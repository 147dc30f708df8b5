package io.cyxcloud.server.metrics;

import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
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
                Metric.PROJECTION_LAG_RECORDS,
                () -> {
                    OptionalLong known = lag.get();
                    return known.isPresent() ? known.getAsLong() : Double.NaN;
                });
    }
}
