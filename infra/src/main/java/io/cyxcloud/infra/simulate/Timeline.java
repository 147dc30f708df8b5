package io.cyxcloud.infra.simulate;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the number of chunks by available shards over time. Each span keeps the lowest redundancy and the peak count at each level. Not thread-safe.
 */
final class Timeline {
    static final class Span {
        final long beginMs;
        private int lowest;
        private final long[] most;

        private Span(long beginMs, int lowest, long[] most) {
            this.beginMs = beginMs;
            this.lowest = lowest;
            this.most = most;
        }

        /**
 * Returns the fewest available shards of any chunk in this span.
 */
        int lowest() {
            return lowest;
        }

        /**
 * Returns the peak number of chunks with this many available shards.
 */
        long most(int left) {
            return most[left];
        }
    }

    private final long beginMs;
    private final long spanMs;
    private final long[] counts;
    private final List<Span> spans = new ArrayList<>();
    private int lowest;

    /**
 * Starts with all chunks fully redundant.
 * @param spanMs the length of each span
 */
    Timeline(long beginMs, long spanMs, int total, long chunks) {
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
        span.most[to] = Math.max(span.most[to], counts[to]);
        span.lowest = Math.min(span.lowest, to);
    }

    /**
 * Adds spans up to the given time.
 */
    void advance(long nowMs) {
        while (nowMs >= spans.getLast().beginMs + spanMs) {
            int now = 0;
            while (counts[now] == 0) {
                now++;
            }
            spans.add(new Span(spans.getLast().beginMs + spanMs, now, counts.clone()));
        }
    }

    /**
 * Returns the fewest available shards that any chunk ever had.
 */
    int lowest() {
        return lowest;
    }

    /**
 * Returns the current number of chunks with this many available shards.
 */
    long count(int left) {
        return counts[left];
    }

    List<Span> spans() {
        return List.copyOf(spans);
    }

    long beginMs() {
        return beginMs;
    }
}
