package io.cyxcloud.placement.store;

import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the gaps between rows that scans cross slowly and repeatedly. RocksDB reads every deleted
 * row of a gap until it compacts them, which only later writes would cause. Thread-safe.
 */
final class SlowGaps {
    /** About ten thousand deleted rows. */
    static final long SLOW_NS = 1_000_000;

    /** A compaction takes longer than this, so cheaper gaps are not worth one. */
    private static final long WASTED_NS_MAX = 100_000_000;

    private static final int GAPS_MAX = 64;

    private record Gap(KeyRange keys, long wastedNs) {}

    /** By first key. The last one moves on while a client lists and deletes in turns. */
    private final Map<String, Gap> gaps = BoundedMaps.lru(GAPS_MAX);

    /** Notes a slow move. The first is not wasted, because a compaction reads the rows too. */
    synchronized void add(KeyRange keys, long timeNs) {
        Gap before = gaps.get(keys.first());
        gaps.put(keys.first(), new Gap(keys, before == null ? 0 : before.wastedNs + timeNs));
    }

    /** Returns and forgets a gap that has wasted too much time. */
    synchronized Optional<KeyRange> take() {
        Optional<KeyRange> due =
                gaps.values().stream()
                        .filter(gap -> gap.wastedNs >= WASTED_NS_MAX)
                        .map(Gap::keys)
                        .findFirst();
        due.ifPresent(keys -> gaps.remove(keys.first()));
        return due;
    }
}
