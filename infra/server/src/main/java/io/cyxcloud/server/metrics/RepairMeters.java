package io.cyxcloud.server.metrics;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.repair.agent.RepairListener;
import io.cyxcloud.runtime.metrics.MeterFamily;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the shards that a repair agent rebuilds and moves. */
public final class RepairMeters implements RepairListener {
    private record ShardLabels(Task task, Result result) {}

    private final AtomicInteger inFlight = new AtomicInteger();
    private final Timer chunks;
    private final MeterFamily<ShardLabels, Counter> shards;
    private final MeterFamily<Task, Counter> written;

    public RepairMeters(MeterGroup group) {
        group.gauge(Metric.REPAIR_IN_FLIGHT, inFlight::get);
        this.chunks = group.timer(Metric.REPAIR_CHUNKS);
        this.shards =
                new MeterFamily<>(
                        labels -> group.counter(Metric.REPAIR_SHARDS, labels.task, labels.result));
        this.written = new MeterFamily<>(task -> group.counter(Metric.REPAIR_WRITTEN_BYTES, task));
        // Register the series early so that they report 0 instead of being absent.
        for (Task task : Task.values()) {
            var _ = written.of(task);
            for (Result result : Result.values()) {
                var _ = shards.of(new ShardLabels(task, result));
            }
        }
    }

    @Override
    public void onStarted(RepairScheduled command) {
        inFlight.incrementAndGet();
    }

    @Override
    public void onFinished(long durationNs) {
        inFlight.decrementAndGet();
        chunks.record(durationNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onShardResult(Task task, Result result, long sizeBytes) {
        shards.of(new ShardLabels(task, result)).increment();
        written.of(task).increment((double) sizeBytes);
    }
}
