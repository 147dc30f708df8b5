package io.cyxcloud.shardstore.disk;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks the total and live bytes of each segment. Updated under the {@link CommitLog} lock and readable from any thread.
 */
final class SegmentUse {
    /**
 * The usage of one segment.
 * @param sizeBytes file size
 * @param liveBytes size of the current shard records and of the tombstones that are still needed
 */
    record Use(long sizeBytes, long liveBytes) {
        long garbageBytes() {
            return sizeBytes - liveBytes;
        }
    }

    private record Copied(long segment, long bytes) {}

    private final ConcurrentSkipListMap<Long, Use> segments = new ConcurrentSkipListMap<>();
    private volatile Copied copied = new Copied(0, 0);

    /**
 * Creates the tracker, ignoring live byte counts of segments whose files no longer exist.
 */
    static SegmentUse of(Map<Long, Long> sizes, Map<Long, Long> liveBytes) {
        SegmentUse use = new SegmentUse();
        sizes.forEach((segment, size) ->
                use.segments.put(segment, new Use(size, liveBytes.getOrDefault(segment, 0L))));
        return use;
    }

    boolean exists(long segment) {
        return segments.containsKey(segment);
    }

    long liveBytes(long segment) {
        Use use = segments.get(segment);
        return use == null ? 0 : use.liveBytes;
    }

    void live(long segment, long liveBytes) {
        segments.computeIfPresent(segment, (id, use) -> new Use(use.sizeBytes, liveBytes));
    }

    void size(long segment, long sizeBytes) {
        segments.merge(
                segment,
                new Use(sizeBytes, 0),
                (before, fresh) -> new Use(sizeBytes, before.liveBytes));
    }

    void remove(long segment) {
        segments.remove(segment);
    }

    /**
 * Returns a live view in log order.
 */
    NavigableMap<Long, Use> all() {
        return segments;
    }

    long sizeBytes() {
        return segments.values().stream().mapToLong(Use::sizeBytes).sum();
    }

    /** Records how much of the segment under compaction exists twice; 0 when that has ended. */
    void copied(long segment, long bytes) {
        copied = new Copied(segment, bytes);
    }

    /**
 * Returns the bytes charged against the capacity. Copies made by a running compaction are excluded so that they cannot fill the disk.
 */
    long chargedBytes() {
        Copied now = copied;
        return Math.max(0, sizeBytes() - (exists(now.segment) ? now.bytes : 0));
    }

    long liveBytes() {
        return segments.values().stream().mapToLong(Use::liveBytes).sum();
    }
}
