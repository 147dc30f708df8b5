package io.cyxcloud.simulator;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the number of chunks by available shards over time. Each span keeps the lowest redundancy
 * and the peak count at each level. Not thread-safe.
 */
final class RedundancyTimeline {
    static final class Span {
        final long beginMs;
        private int lowest;
        private final long[] peak;

        private Span(long beginMs, int lowest, long[] peak) {
            this.beginMs = beginMs;
            this.lowest = lowest;
            this.peak = peak;
        }

        /** Returns the fewest available shards of any chunk in this span. */
        int lowest() {
            return lowest;
        }

        /** Returns the peak number of chunks with this many available shards. */
        long peak(int available) {
            return peak[available];
        }
    }

    private final long beginMs;
    private final long spanMs;
    private final long[] counts;
    private final List<Span> spans = new ArrayList<>();
    private int lowest;

    /**
     * Starts with all chunks fully redundant.
     *
     * @param spanMs the length of each span
     */
    RedundancyTimeline(long beginMs, long spanMs, int total, long chunks) {
        this.beginMs = beginMs;
        this.spanMs = Math.max(1, spanMs);
        this.counts = new long[total + 1];
        counts[total] = chunks;
        lowest = total;
        spans.add(new Span(beginMs, total, counts.clone()));
    }

    void moved(int from, int to, long nowMs) {
        advance(nowMs);
        counts[from]--;
        counts[to]++;
        lowest = Math.min(lowest, to);
        Span span = spans.getLast();
        span.peak[to] = Math.max(span.peak[to], counts[to]);
        span.lowest = Math.min(span.lowest, to);
    }

    /** Adds spans up to the given time. */
    void advance(long nowMs) {
        while (nowMs >= spans.getLast().beginMs + spanMs) {
            int now = 0;
            while (counts[now] == 0) {
                now++;
            }
            spans.add(new Span(spans.getLast().beginMs + spanMs, now, counts.clone()));
        }
    }

    /** Returns the fewest available shards that any chunk ever had. */
    int lowest() {
        return lowest;
    }

    List<Span> spans() {
        return List.copyOf(spans);
    }

    long beginMs() {
        return beginMs;
    }
}
