package io.cyxcloud.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/**
 * The meters of one role. Closing the group unregisters them, so the role can restart in the same
 * process. Each method takes one value for each of the metric's labels. Thread-safe.
 */
public final class MeterGroup implements AutoCloseable {
    /**
     * Histogram bounds from a local shard read to a request timeout. With +Inf there are 16
     * buckets.
     */
    private static final Duration[] BUCKETS =
            DoubleStream.of(0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1e3, 2.5e3, 5e3, 1e4, 3e4)
                    .mapToObj(ms -> Duration.ofNanos((long) (ms * 1e6)))
                    .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final List<Runnable> beforeScrapes;
    private final Queue<Meter> meters = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> refreshers = new ConcurrentLinkedQueue<>();
    private final Queue<MultiGauge> multiGauges = new ConcurrentLinkedQueue<>();

    MeterGroup(MeterRegistry registry, List<Runnable> beforeScrapes) {
        this.registry = registry;
        this.beforeScrapes = beforeScrapes;
    }

    Counter counter(Metric metric, Object... labelValues) {
        return track(
                Counter.builder(metric.meterName(Metric.Type.COUNTER))
                        .description(metric.description())
                        .tags(metric.tags(labelValues))
                        .register(registry));
    }

    /** Registers a counter whose value is maintained elsewhere. */
    void functionCounter(Metric metric, DoubleSupplier value, Object... labelValues) {
        var _ =
                track(
                        FunctionCounter.builder(
                                        metric.meterName(Metric.Type.COUNTER),
                                        this,
                                        _ -> value.getAsDouble())
                                .description(metric.description())
                                .tags(metric.tags(labelValues))
                                .register(registry));
    }

    void gauge(Metric metric, Supplier<Number> value, Object... labelValues) {
        var _ =
                track(
                        Gauge.builder(metric.meterName(Metric.Type.GAUGE), value)
                                .description(metric.description())
                                .tags(metric.tags(labelValues))
                                .strongReference(true)
                                .register(registry));
    }

    /** Registers a gauge whose label combinations change over time. */
    MultiGauge multiGauge(Metric metric) {
        MultiGauge multiGauge =
                MultiGauge.builder(metric.meterName(Metric.Type.GAUGE))
                        .description(metric.description())
                        .register(registry);
        multiGauges.add(multiGauge);
        return multiGauge;
    }

    Timer timer(Metric metric, Object... labelValues) {
        return track(
                Timer.builder(metric.meterName(Metric.Type.HISTOGRAM))
                        .description(metric.description())
                        .tags(metric.tags(labelValues))
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry));
    }

    /** Registers an action to run before each scrape. The action may block for up to a second. */
    void beforeScrape(Runnable refresh) {
        refreshers.add(refresh);
        beforeScrapes.add(refresh);
    }

    @Override
    public void close() {
        beforeScrapes.removeAll(refreshers);
        multiGauges.forEach(multiGauge -> multiGauge.register(List.of(), true));
        meters.forEach(registry::remove);
    }

    private <T extends Meter> T track(T meter) {
        meters.add(meter);
        return meter;
    }
}
