package io.cyxcloud.shardstore.engine.index;

import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the total and live bytes of each segment. Updated under the {@link
 * io.cyxcloud.shardstore.engine.write.CommitLog} lock and readable from any thread. A disk has
 * 100,000 segments or more, so totals and the order for compaction are updated with each change.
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

        public double garbageRatio() {
            return sizeBytes == 0 ? 1 : (double) garbageBytes() / sizeBytes;
        }
    }

    /** A segment with garbage. Ordered by garbage ratio, and then by number. */
    public record Candidate(long segment, Sizes sizes) implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            int order = Double.compare(sizes.garbageRatio(), other.sizes.garbageRatio());
            return order != 0 ? order : Long.compare(segment, other.segment);
        }
    }

    private record Copied(long segment, long bytes) {}

    private final ConcurrentSkipListMap<Long, Sizes> segments = new ConcurrentSkipListMap<>();
    private volatile Copied copied = new Copied(0, 0);
    private final AtomicLong totalBytes = new AtomicLong();
    private final AtomicLong totalLiveBytes = new AtomicLong();
    private final NavigableSet<Candidate> candidates = new ConcurrentSkipListSet<>();

    // The argument and the current result of the last call of sizeBytesBefore. Guarded by this.
    private long mark;
    private long bytesBeforeMark;

    /** Creates the tracker, ignoring live byte counts of segments whose files no longer exist. */
    public static SegmentUsage of(Map<Long, Long> sizes, Map<Long, Long> liveBytes) {
        SegmentUsage use = new SegmentUsage();
        for (var segment : sizes.entrySet()) {
            use.set(
                    segment.getKey(),
                    new Sizes(segment.getValue(), liveBytes.getOrDefault(segment.getKey(), 0L)));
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
            set(segment, new Sizes(before.sizeBytes, liveBytes));
        }
    }

    public void setSizeBytes(long segment, long sizeBytes) {
        set(segment, new Sizes(sizeBytes, liveBytes(segment)));
    }

    public void remove(long segment) {
        set(segment, null);
    }

    private synchronized void set(long segment, @Nullable Sizes now) {
        Sizes before = now == null ? segments.remove(segment) : segments.put(segment, now);
        long addedBytes = 0;
        long addedLiveBytes = 0;
        if (before != null) {
            addedBytes -= before.sizeBytes;
            addedLiveBytes -= before.liveBytes;
            candidates.remove(new Candidate(segment, before));
        }
        if (now != null) {
            addedBytes += now.sizeBytes;
            addedLiveBytes += now.liveBytes;
            if (now.garbageRatio() > 0) {
                candidates.add(new Candidate(segment, now));
            }
        }
        totalBytes.addAndGet(addedBytes);
        totalLiveBytes.addAndGet(addedLiveBytes);
        bytesBeforeMark += segment < mark ? addedBytes : 0;
    }

    /** Returns a live view, highest ratio first. It may miss a segment that is changing. */
    public Iterable<Candidate> byGarbage() {
        return candidates.descendingSet();
    }

    /**
     * Returns the size of all earlier segments. Visits only those since the last call's segment.
     */
    public synchronized long sizeBytesBefore(long segment) {
        if (segment < mark) {
            mark = 0;
            bytesBeforeMark = 0;
        }
        for (Sizes passed : segments.subMap(mark, segment).values()) {
            bytesBeforeMark += passed.sizeBytes;
        }
        mark = segment;
        return bytesBeforeMark;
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
        return totalLiveBytes.get();
    }
}
