package io.cyxcloud.shardstore.engine.index;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the total and live bytes of each segment. Updated under the {@link
 * io.cyxcloud.shardstore.engine.write.CommitLog} lock and readable from any thread.
 */
public final class SegmentUsage {
    /**
     * The usage of one segment.
     *
     * @param sizeBytes file size, including reservations
     * @param liveBytes size of the current shard records and of the tombstones that are still
     *     needed
     */
    public record Sizes(long sizeBytes, long liveBytes) {
        public long garbageBytes() {
            return sizeBytes - liveBytes;
        }
    }

    private record Copied(long segment, long bytes) {}

    private final ConcurrentSkipListMap<Long, Sizes> segments = new ConcurrentSkipListMap<>();
    private volatile Copied copied = new Copied(0, 0);
    private final AtomicLong totalBytes = new AtomicLong();

    /** Creates the tracker, ignoring live byte counts of segments whose files no longer exist. */
    public static SegmentUsage of(Map<Long, Long> sizes, Map<Long, Long> liveBytes) {
        SegmentUsage use = new SegmentUsage();
        for (var segment : sizes.entrySet()) {
            use.setSizeBytes(segment.getKey(), segment.getValue());
            use.setLiveBytes(segment.getKey(), liveBytes.getOrDefault(segment.getKey(), 0L));
        }
        return use;
    }

    public boolean exists(long segment) {
        return segments.containsKey(segment);
    }

    public long liveBytes(long segment) {
        Sizes use = segments.get(segment);
        return use == null ? 0 : use.liveBytes;
    }

    void setLiveBytes(long segment, long liveBytes) {
        Sizes before = segments.get(segment);
        if (before != null) {
            segments.put(segment, new Sizes(before.sizeBytes, liveBytes));
        }
    }

    public void setSizeBytes(long segment, long sizeBytes) {
        Sizes before = segments.put(segment, new Sizes(sizeBytes, liveBytes(segment)));
        totalBytes.addAndGet(sizeBytes - (before == null ? 0 : before.sizeBytes));
    }

    public void remove(long segment) {
        Sizes before = segments.remove(segment);
        if (before != null) {
            totalBytes.addAndGet(-before.sizeBytes);
        }
    }

    /** Returns a live view in log order. */
    public NavigableMap<Long, Sizes> all() {
        return segments;
    }

    public long sizeBytes() {
        return totalBytes.get();
    }

    /** Records how much of the segment under compaction exists twice; 0 when that has ended. */
    public void setCopiedBytes(long segment, long bytes) {
        copied = new Copied(segment, bytes);
    }

    /**
     * Returns the bytes charged against the capacity. Copies made by a running compaction are
     * excluded so that they cannot fill the disk.
     */
    public long chargedBytes() {
        Copied now = copied;
        return Math.max(0, sizeBytes() - (exists(now.segment) ? now.bytes : 0));
    }

    public long liveBytes() {
        return segments.values().stream().mapToLong(Sizes::liveBytes).sum();
    }
}
