package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.status.core.Backlog;
import io.cyxcloud.admin.status.core.BacklogTrend;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.value.Plural;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks how much data remains on a draining disk, as counted by the chunk partitions, and the copy
 * rate. The caller supplies the time. Not thread-safe.
 */
final class DrainProgress {
    private static final double MIB = 1 << 20;

    private final int partitionCount;
    private final Map<Integer, ReportDrainProgress> counts = new TreeMap<>();
    private final BacklogTrend trend = new BacklogTrend(Backlog.Kind.DRAIN);
    private Backlog left = trend.observe(OptionalLong.empty(), 0);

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
            long bytes = counts.values().stream().mapToLong(ReportDrainProgress::bytes).sum();
            left = trend.observe(OptionalLong.of(bytes), nowMs);
        }
    }

    /** Returns whether every partition has reported a count. */
    boolean hasAllCounts() {
        return counts.size() >= partitionCount;
    }

    /** Returns the copy rate in bytes per second, or 0 if it is not yet known. */
    long bytesPerSecond() {
        return Math.max(0, Math.round(-left.perSecond().orElse(0)));
    }

    /** Returns the progress as one line of text. */
    String line() {
        if (left.amount().isEmpty()) {
            return "counting shards (%d of %s)"
                    .formatted(counts.size(), Plural.of(partitionCount, "partition"));
        }
        long shardCount = counts.values().stream().mapToLong(ReportDrainProgress::shardCount).sum();
        return shardCount == 0
                ? "all shards are copied; going offline"
                : String.format(
                        Locale.ROOT,
                        "%s, %.1f MiB left, %.1f MiB/s, %s",
                        Plural.of(shardCount, "shard"),
                        left.amount().orElseThrow() / MIB,
                        bytesPerSecond() / MIB,
                        left.outlook());
    }
}
