package io.cyxcloud.runtime.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

    /** A role that hangs on a disk may close its group after its successor has registered. */
    private final Map<Meter.Id, MeterGroup> owners;

    private final Queue<Runnable> refreshers = new ConcurrentLinkedQueue<>();
    private final Queue<MultiGauge> multiGauges = new ConcurrentLinkedQueue<>();

    MeterGroup(
            MeterRegistry registry,
            List<Runnable> beforeScrapes,
            Map<Meter.Id, MeterGroup> owners) {
        this.owners = owners;
        this.registry = registry;
        this.beforeScrapes = beforeScrapes;
    }

    /** Registers a counter, or returns the existing one with these labels. */
    public Counter counter(Metric metric, Object... labelValues) {
        return track(
                Counter.builder(metric.meterName(Metric.Type.COUNTER))
                        .description(metric.description())
                        .tags(metric.tags(labelValues))
                        .register(registry));
    }

    /** Registers a counter whose value is maintained elsewhere. */
    public void functionCounter(Metric metric, DoubleSupplier value, Object... labelValues) {
        removeEarlier(metric, Metric.Type.COUNTER, labelValues);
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

    /** Registers a gauge in place of any with these labels. Each scrape calls the supplier. */
    public void gauge(Metric metric, Supplier<Number> value, Object... labelValues) {
        removeEarlier(metric, Metric.Type.GAUGE, labelValues);
        var _ =
                track(
                        Gauge.builder(metric.meterName(Metric.Type.GAUGE), value)
                                .description(metric.description())
                                .tags(metric.tags(labelValues))
                                .strongReference(true)
                                .register(registry));
    }

    /** Registers a gauge whose label combinations change over time. */
    public MultiGauge multiGauge(Metric metric) {
        MultiGauge multiGauge =
                MultiGauge.builder(metric.meterName(Metric.Type.GAUGE))
                        .description(metric.description())
                        .register(registry);
        multiGauges.add(multiGauge);
        return multiGauge;
    }

    /** Registers a histogram of durations, with buckets from 0.5 ms to 30 s. */
    public Timer timer(Metric metric, Object... labelValues) {
        return track(
                Timer.builder(metric.meterName(Metric.Type.HISTOGRAM))
                        .description(metric.description())
                        .tags(metric.tags(labelValues))
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry));
    }

    /** Registers an action to run before each scrape. The action may block for up to a second. */
    public void beforeScrape(Runnable refresh) {
        refreshers.add(refresh);
        beforeScrapes.add(refresh);
    }

    @Override
    public void close() {
        beforeScrapes.removeAll(refreshers);
        multiGauges.forEach(multiGauge -> multiGauge.register(List.of(), true));
        for (Meter.Id id : List.copyOf(owners.keySet())) {
            if (owners.remove(id, this)) {
                registry.remove(id);
            }
        }
    }

    /** The registry would keep reading the value from the first role that registered the meter. */
    private void removeEarlier(Metric metric, Metric.Type type, Object... labelValues) {
        registry.find(metric.meterName(type))
                .tags(metric.tags(labelValues))
                .meters()
                .forEach(registry::remove);
    }

    private <T extends Meter> T track(T meter) {
        owners.put(meter.getId(), this);
        return meter;
    }
}
