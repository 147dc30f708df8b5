package io.cyxcloud.admin.status.core;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Derives the change of a backlog from its amounts over about a minute. Not thread-safe. */
public final class BacklogTrend {
    private static final long SAMPLE_MS = 1_000;
    private static final long SPAN_MS_MIN = 10_000;
    private static final long WINDOW_MS = 60_000;

    /** After a longer gap, the amounts may belong to unrelated backlogs. */
    private static final long GAP_MS_MAX = 300_000;

    private final Backlog.Kind kind;
    private final NavigableMap<Long, Long> amountsByMs = new TreeMap<>();

    public BacklogTrend(Backlog.Kind kind) {
        this.kind = kind;
    }

    /** Notes the amount at a time in Unix ms, if it is known, and returns the backlog. */
    public Backlog observe(OptionalLong amount, long nowMs) {
        if (amount.isEmpty()) {
            return new Backlog(kind, amount, OptionalDouble.empty());
        }
        long left = amount.orElseThrow();
        if (left == 0) {
            amountsByMs.clear();
            return new Backlog(kind, amount, OptionalDouble.empty());
        }
        // The latest sample before the window stays, so that rare readers get an estimate too.
        long fromMs = Objects.requireNonNullElse(amountsByMs.floorKey(nowMs - WINDOW_MS), 0L);
        amountsByMs
                .keySet()
                .removeIf(atMs -> atMs < Math.max(fromMs, nowMs - GAP_MS_MAX) || atMs > nowMs);
        if (amountsByMs.higherKey(nowMs - SAMPLE_MS) == null) {
            amountsByMs.put(nowMs, left);
        }
        Map.Entry<Long, Long> first = amountsByMs.firstEntry();
        long spanMs = nowMs - first.getKey();
        return new Backlog(
                kind,
                amount,
                spanMs < SPAN_MS_MIN
                        ? OptionalDouble.empty()
                        : OptionalDouble.of(1_000.0 * (left - first.getValue()) / spanMs));
    }
}
