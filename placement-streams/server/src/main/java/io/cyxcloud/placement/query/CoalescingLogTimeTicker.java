package io.cyxcloud.placement.query;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Shares a partition's in-flight tick among all concurrent callers. Thread-safe. */
final class CoalescingLogTimeTicker implements LogTimeTicker {
    private final LogTimeTicker logTime;
    private final Map<Integer, CompletableFuture<Long>> ticks = new ConcurrentHashMap<>();

    CoalescingLogTimeTicker(LogTimeTicker logTime) {
        this.logTime = logTime;
    }

    @Override
    public CompletableFuture<Long> appendTick(int partition) {
        return ticks.compute(
                partition,
                (_, note) -> note == null || note.isDone() ? logTime.appendTick(partition) : note);
    }
}
