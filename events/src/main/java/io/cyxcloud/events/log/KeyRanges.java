package io.cyxcloud.events.log;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A superset of the keys that were added, as a bounded number of disjoint ranges. At the limit, it
 * joins the neighbours with the longest common prefixes. Not thread-safe.
 */
public final class KeyRanges {
    private static final int RANGES_MIN = 128;
    private static final int RANGES_MAX = 32_768;

    /** A delete adds three ranges. Scattered ones then touch most files before any are joined. */
    private static final int RANGES_PER_FILE = 8;

    private final int countMax;
    private final NavigableMap<String, String> lastByFirst = new TreeMap<>();

    public KeyRanges(List<KeyRange> ranges) {
        this(ranges, 0);
    }

    /** Creates a set that is precise enough to choose among a number of files. */
    public KeyRanges(List<KeyRange> ranges, long fileCount) {
        countMax = Math.clamp(RANGES_PER_FILE * fileCount, RANGES_MIN, RANGES_MAX);
        ranges.forEach(this::add);
    }

    public void add(KeyRange range) {
        String first = range.first();
        String last = range.last();
        while (overlaps(range)) {
            var other = Objects.requireNonNull(lastByFirst.floorEntry(range.last()));
            lastByFirst.remove(other.getKey());
            first = first.compareTo(other.getKey()) < 0 ? first : other.getKey();
            last = last.compareTo(other.getValue()) > 0 ? last : other.getValue();
        }
        lastByFirst.put(first, last);
        if (lastByFirst.size() > countMax) {
            List<KeyRange> all = toList();
            IntStream.range(1, all.size())
                    .mapToObj(index ->
                            new KeyRange(
                                    /* first= */ all.get(index - 1).last(),
                                    /* last= */ all.get(index).first()))
                    .map(gap ->
                            Map.entry(
                                    gap,
                                    -Arrays.mismatch(
                                            gap.first().toCharArray(), gap.last().toCharArray())))
                    .sorted(Map.Entry.comparingByValue())
                    .limit(countMax / 2)
                    .forEach(gap -> add(gap.getKey()));
        }
    }

    public boolean overlaps(KeyRange range) {
        var below = lastByFirst.floorEntry(range.last());
        return below != null && below.getValue().compareTo(range.first()) >= 0;
    }

    /** Returns the ranges in ascending order. */
    public List<KeyRange> toList() {
        return lastByFirst.entrySet().stream()
                .map(one -> new KeyRange(one.getKey(), one.getValue()))
                .toList();
    }
}
