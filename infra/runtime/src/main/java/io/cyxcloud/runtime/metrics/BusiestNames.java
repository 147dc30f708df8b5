package io.cyxcloud.runtime.metrics;

import io.cyxcloud.events.access.RequestTotals;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Sums requests by name, in bounded memory. When it is full, it forgets the quieter half, so a sum
 * is a lower bound. A transferred MiB weighs as much as a request. Not thread-safe.
 */
public final class BusiestNames {
    static final int NAMES_MAX = 128;

    private static final Comparator<RequestTotals> BUSIEST_FIRST =
            Comparator.comparingLong(
                    one -> -((one.requests() << 20) + one.bytesIn() + one.bytesOut()));

    private Map<String, RequestTotals> sums = new HashMap<>();

    public void add(String name, RequestTotals more) {
        sums.merge(name, more, RequestTotals::plus);
        if (sums.size() > NAMES_MAX) {
            sums = top(NAMES_MAX / 2);
        }
    }

    public void addAll(BusiestNames other) {
        other.sums.forEach(this::add);
    }

    /** Returns at most {@code count} names, the busiest first. */
    public Map<String, RequestTotals> top(int count) {
        Map<String, RequestTotals> top = new LinkedHashMap<>();
        sums.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(BUSIEST_FIRST))
                .limit(count)
                .forEachOrdered(one -> top.put(one.getKey(), one.getValue()));
        return top;
    }
}
