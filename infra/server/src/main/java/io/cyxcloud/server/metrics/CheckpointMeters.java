package io.cyxcloud.server.metrics;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The status of the log's backup. Only the leading metadata instance reports values. */
public final class CheckpointMeters {
    private static final double MS_PER_SECOND = 1_000;

    private CheckpointMeters() {}

    /** Registers the gauges. The supplier returns empty while this instance does not lead. */
    public static void watch(MeterGroup group, Supplier<Optional<CheckpointStatus>> status) {
        BiConsumer<Metric, ToDoubleFunction<CheckpointStatus>> gauge =
                (metric, value) ->
                        group.gauge(
                                metric,
                                () -> status.get().map(value::applyAsDouble).orElse(Double.NaN));
        gauge.accept(Metric.LOG_BYTES, one -> (double) one.logBytes());
        gauge.accept(Metric.LOG_BYTES_MAX, one -> (double) one.logBytesMax());
        gauge.accept(Metric.LOG_CHECKPOINT_BYTES, one -> (double) one.checkpointBytes());
        gauge.accept(Metric.LOG_CHECKPOINT_AGE_SECONDS, one -> age(one.checkpointMs()));
        gauge.accept(Metric.LOG_RECOVERY_POINT_AGE_SECONDS, one -> age(one.recoveryPointMs()));
        gauge.accept(Metric.LOG_BACKUP_FAILING, one -> one.failure().isEmpty() ? 0 : 1);
    }

    /** Registers the counter of the bytes that this instance writes to checkpoints. */
    public static LongConsumer written(MeterGroup group) {
        var counter = group.counter(Metric.LOG_CHECKPOINT_WRITTEN_BYTES);
        return sizeBytes -> counter.increment((double) sizeBytes);
    }

    private static double age(long timeMs) {
        return timeMs == 0 ? Double.NaN : (System.currentTimeMillis() - timeMs) / MS_PER_SECOND;
    }
}
