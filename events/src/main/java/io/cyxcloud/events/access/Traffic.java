package io.cyxcloud.events.access;

import java.util.List;
import java.util.Map;

/**
 * The requests that one gateway completed in an interval.
 *
 * @param latencyCounts histogram of durations, with four buckets per power of two from 1 us
 * @param buckets the busiest buckets, by name
 * @param users the busiest users, by name
 * @param unloggedCount requests that are missing from the access log
 */
public record Traffic(
        long durationMs,
        RequestTotals totals,
        List<Long> latencyCounts,
        Map<String, RequestTotals> buckets,
        Map<String, RequestTotals> users,
        long unloggedCount) {
    public Traffic {
        latencyCounts = List.copyOf(latencyCounts);
        buckets = Map.copyOf(buckets);
        users = Map.copyOf(users);
    }
}
