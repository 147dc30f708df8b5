package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks how much data remains on a draining disk, as counted by the chunk partitions, and the copy
 * rate. The caller supplies the time. Not thread-safe.
 */
final class DrainProgress {
    /** Window over which the copy rate is averaged. */
    private static final long WINDOW_MS = 60_000;

    private static final double MIB = 1 << 20;

    /**
     * A sample of the data that remains to be copied.
     *
     * @param shardCount shards that are stored only on the draining disk
     */
    record Remaining(long atMs, long shardCount, long bytes) {}

    private final int partitionCount;
    private final Map<Integer, ReportDrainProgress> counts = new TreeMap<>();
    private final Deque<Remaining> history = new ArrayDeque<>();

    /**
     * Creates a tracker with no samples.
     *
     * @param partitionCount number of chunk partitions
     */
    DrainProgress(int partitionCount) {
        this.partitionCount = partitionCount;
    }

    void update(ReportDrainProgress count, long nowMs) {
        counts.put(count.partition(), count);
        if (hasAllCounts()) {
            history.add(
                    new Remaining(
                            nowMs,
                            counts.values().stream()
                                    .mapToLong(ReportDrainProgress::shardCount)
                                    .sum(),
                            counts.values().stream().mapToLong(ReportDrainProgress::bytes).sum()));
        }
        while (history.size() > 2 && nowMs - history.getFirst().atMs() > WINDOW_MS) {
            history.removeFirst();
        }
    }

    /** Returns whether every partition has reported a count. */
    boolean hasAllCounts() {
        return counts.size() >= partitionCount;
    }

    /** Returns the copy rate in bytes per second, or 0 if it is not yet known. */
    long bytesPerSecond() {
        if (history.size() < 2) {
            return 0;
        }
        Remaining first = history.getFirst();
        Remaining last = history.getLast();
        long ms = last.atMs() - first.atMs();
        return ms == 0 ? 0 : Math.max(0, (first.bytes() - last.bytes()) * 1_000 / ms);
    }

    /** Returns the estimated seconds to completion at the current rate. */
    OptionalLong secondsRemaining() {
        long rate = bytesPerSecond();
        return rate == 0 || history.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.ceilDiv(history.getLast().bytes(), rate));
    }

    /** Returns the progress as one line of text. */
    String line() {
        if (history.isEmpty()) {
            return "counting shards (%d of %d partitions)".formatted(counts.size(), partitionCount);
        }
        Remaining remaining = history.getLast();
        if (remaining.shardCount() == 0) {
            return "all shards are copied; going offline";
        }
        String rest =
                "%,d shards, %.1f MiB left"
                        .formatted(remaining.shardCount(), remaining.bytes() / MIB);
        OptionalLong seconds = secondsRemaining();
        return String.format(
                Locale.ROOT,
                "%s, %.1f MiB/s, %s",
                rest,
                bytesPerSecond() / MIB,
                seconds.isPresent()
                        ? formatDuration(seconds.getAsLong()) + " to go"
                        : "time unknown");
    }

    private static String formatDuration(long seconds) {
        return seconds < 60
                ? seconds + " s"
                : seconds < 3_600
                        ? Math.ceilDiv(seconds, 60L) + " min"
                        : "%.1f h".formatted(seconds / 3_600.0);
    }
}
