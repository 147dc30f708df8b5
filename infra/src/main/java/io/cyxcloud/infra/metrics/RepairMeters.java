package io.cyxcloud.infra.metrics;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.repair.agent.RepairListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records the shards that a repair agent rebuilds and moves.
 */
public final class RepairMeters implements RepairListener {
    private record Ended(Task task, Result result) {}

    private final AtomicInteger underWay = new AtomicInteger();
    private final Timer chunks;
    private final Family<Ended, Counter> shards;
    private final Family<Task, Counter> written;

    public RepairMeters(MeterGroup group) {
        group.gauge(
                "cyxcloud.repair.under.way",
                "Chunks that this agent is currently repairing or moving",
                Tags.empty(),
                underWay::get);
        this.chunks =
                group.timer(
                        "cyxcloud.repair.chunks",
                        "Duration of chunk repairs and moves, regardless of outcome",
                        Tags.empty());
        this.shards =
                new Family<>(ended ->
                        group.counter(
                                "cyxcloud.repair.shards",
                                "Shard rebuilds and moves, by outcome",
                                Tags.of(
                                        "task",
                                        MeterGroup.text(ended.task),
                                        "outcome",
                                        MeterGroup.text(ended.result))));
        this.written =
                new Family<>(task ->
                        group.bytes(
                                "cyxcloud.repair.written",
                                "Shard bytes written by rebuilds and moves",
                                Tags.of("task", MeterGroup.text(task))));
        for (Task task : Task.values()) { // Register the series early so that they report 0 instead of being absent.
            var _ = written.of(task);
            for (Result result : Result.values()) {
                var _ = shards.of(new Ended(task, result));
            }
        }
    }

    @Override
    public void began(RepairScheduled command) {
        underWay.incrementAndGet();
    }

    @Override
    public void ended(long durationNs) {
        underWay.decrementAndGet();
        chunks.record(durationNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void shard(Task task, Result result, long sizeBytes) {
        shards.of(new Ended(task, result)).increment();
        written.of(task).increment((double) sizeBytes);
    }
}
