package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Samples the used bytes from heartbeats in the log, so that a forecast survives restarts. Blocking
 * and thread-safe.
 */
final class UsageHistory {
    private static final long HOUR_MS = 3_600_000;
    private static final long WINDOW_MS = 3_000;

    /** The total at each sampled time; -1 if there was no heartbeat. */
    private final Map<Long, Long> totals = new ConcurrentHashMap<>();

    /** Returns a sample for each of the last six hours, and one per twelve hours for a week. */
    List<CapacityForecast.Usage> read(LogHistoryReader log, long nowMs) {
        Set<Long> times = new TreeSet<>();
        for (int i = 0; i < 6; i++) {
            times.add((nowMs / HOUR_MS - i) * HOUR_MS);
        }
        for (int i = 0; i < 14; i++) {
            times.add((nowMs / (12 * HOUR_MS) - i) * 12 * HOUR_MS);
        }
        totals.keySet().retainAll(times);
        List<CapacityForecast.Usage> samples = new ArrayList<>();
        for (long timeMs : times) {
            Long total = totals.get(timeMs);
            if (total == null) {
                Map<DiskId, Long> used = new HashMap<>();
                log.between(
                        Topics.HEARTBEATS,
                        timeMs - WINDOW_MS,
                        timeMs,
                        (_, _, heartbeat) -> used.put(heartbeat.disk(), heartbeat.usedBytes()));
                total = used.values().stream().reduce(Long::sum).orElse(-1L);
                totals.put(timeMs, total);
            }
            if (total >= 0) {
                samples.add(new CapacityForecast.Usage(timeMs, total));
            }
        }
        return samples;
    }
}
