package io.cyxcloud.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The meters of one role. Closing the group unregisters them, so the role can restart in the same
 * process. Label values must come from bounded sets, such as nodes or partitions, and never from
 * bucket or key names. Thread-safe.
 */
public final class MeterGroup implements AutoCloseable {
    /**
     * Histogram bounds from a local shard read to a request timeout. With +Inf there are 16
     * buckets.
     */
    private static final Duration[] BUCKETS =
            List.of(
                            500,
                            1_000,
                            2_500,
                            5_000,
                            10_000,
                            25_000,
                            50_000,
                            100_000,
                            250_000,
                            500_000,
                            1_000_000,
                            2_500_000,
                            5_000_000,
                            10_000_000,
                            30_000_000)
                    .stream()
                    .map(us -> Duration.ofNanos(us * 1_000L))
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

    /** Converts an enum constant to a label value, for example NOT_OWNER to {@code not_owner}. */
    static String labelValue(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    Counter counter(String name, String description, Tags tags) {
        return track(Counter.builder(name).description(description).tags(tags).register(registry));
    }

    Counter byteCounter(String name, String description, Tags tags) {
        return track(
                Counter.builder(name)
                        .description(description)
                        .baseUnit("bytes")
                        .tags(tags)
                        .register(registry));
    }

    void gauge(String name, String description, Tags tags, Supplier<Number> value) {
        var _ =
                track(
                        Gauge.builder(name, value)
                                .description(description)
                                .tags(tags)
                                .strongReference(true)
                                .register(registry));
    }

    Timer timer(String name, String description, Tags tags) {
        return track(
                Timer.builder(name)
                        .description(description)
                        .tags(tags)
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry));
    }

    /** Registers a gauge whose label combinations change over time. */
    MultiGauge multiGauge(String name, String description) {
        MultiGauge multiGauge =
                MultiGauge.builder(name).description(description).register(registry);
        multiGauges.add(multiGauge);
        return multiGauge;
    }

    /** Registers a counter whose value is maintained elsewhere. */
    void functionCounter(
            String name, String description, Tags tags, ToDoubleFunction<MeterGroup> value) {
        var _ =
                track(
                        FunctionCounter.builder(name, this, value)
                                .description(description)
                                .tags(tags)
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
