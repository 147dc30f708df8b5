package io.cyxcloud.e2e.linearizability;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A state of the search: the applied operations and the resulting value. It must not be modified
 * after it is added to a set. Known operations are indexed by start time, so the applied ones form
 * a prefix plus a few later indexes.
 */
final class SearchConfiguration {
    private final int knownCount;
    private final int[] unknownCounts;
    private final BitSet done; // Bit i stands for operation firstOpen + i.
    private final int value;
    private int firstOpen;

    private SearchConfiguration(
            int knownCount, int[] unknownCounts, BitSet done, int value, int firstOpen) {
        this.knownCount = knownCount;
        this.unknownCounts = unknownCounts;
        this.done = done;
        this.value = value;
        this.firstOpen = firstOpen;
    }

    static SearchConfiguration first(int value, int knownCount, int effectCount) {
        return new SearchConfiguration(knownCount, new int[effectCount], new BitSet(), value, 0);
    }

    int value() {
        return value;
    }

    /**
     * Returns the index of the first unapplied operation, or the operation count if all are
     * applied.
     */
    int firstOpen() {
        return firstOpen;
    }

    boolean isDone(int index) {
        return index < firstOpen || done.get(index - firstOpen);
    }

    /** Returns how many unknown operations with this effect have been applied. */
    int unknownCount(int effect) {
        return unknownCounts[effect];
    }

    /** Marks an operation as applied without changing the value. */
    void markDone(int index) {
        done.set(index - firstOpen);
        int ahead = Math.min(done.nextClearBit(0), knownCount - firstOpen);
        if (ahead > 0) {
            BitSet rest = done.get(ahead, done.length());
            done.clear();
            done.or(rest);
            firstOpen += ahead;
        }
    }

    SearchConfiguration afterKnown(int index, int newValue) {
        SearchConfiguration after = copy(unknownCounts, newValue);
        after.markDone(index);
        return after;
    }

    SearchConfiguration afterUnknown(int effect, int newValue) {
        int[] more = unknownCounts.clone();
        more[effect]++;
        return copy(more, newValue);
    }

    private SearchConfiguration copy(int[] newUnknownCounts, int newValue) {
        return new SearchConfiguration(
                knownCount, newUnknownCounts, (BitSet) done.clone(), newValue, firstOpen);
    }

    /**
     * Returns whether this configuration used no more unknown operations of any effect than the
     * other.
     */
    boolean dominates(SearchConfiguration other) {
        for (int effect = 0; effect < unknownCounts.length; effect++) {
            if (unknownCounts[effect] > other.unknownCounts[effect]) {
                return false;
            }
        }
        return true;
    }

    /** Compares configurations, ignoring the unknown operations that they used. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SearchConfiguration that
                && value == that.value
                && firstOpen == that.firstOpen
                && done.equals(that.done);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * value + firstOpen) + done.hashCode();
    }
}
