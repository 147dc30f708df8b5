package io.cyxcloud.placement.store;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The key ranges that recent deletions have emptied, so that a scan can seek past their tombstones.
 * They form when rows are deleted roughly in key order, as by a client that removes a prefix.
 * {@link SlowGaps} handles all other tombstones. Immutable.
 */
final class DeletedRuns {
    static final Bytes NO_ROW = Bytes.wrap(new byte[0]);
    static final DeletedRuns NONE = new DeletedRuns(new TreeMap<>());

    /** Each concurrent request has its own run, until the keys before it are deleted. */
    private static final int RUNS_MAX = 64;

    interface Search {
        /** Returns the last key of an inclusive range, {@link #NO_ROW}, or null if it gave up. */
        @Nullable Bytes lastRow(Bytes from, Bytes to);
    }

    /**
     * No row lies strictly between two keys.
     *
     * @param isBlocked whether a search before the run gave up, which is not worth repeating
     * @param weight the number of searches that have extended it
     */
    private record Run(Bytes after, Bytes before, boolean isBlocked, long sequence, long weight) {}

    /** By {@link Run#after}. A key can lie only in the last run that begins before it. */
    private final NavigableMap<Bytes, Run> runs;

    private DeletedRuns(NavigableMap<Bytes, Run> runs) {
        this.runs = runs;
    }

    /** Returns the end of the run that has a key, or else null. */
    @Nullable Bytes endOf(Bytes key) {
        Run run = previous(key);
        return run != null && key.compareTo(run.before) < 0 ? run.before : null;
    }

    /** Returns the runs that hold once a row is written. */
    DeletedRuns withRow(Bytes key) {
        Run run = previous(key);
        if (run == null || key.compareTo(run.before) >= 0) {
            return this;
        }
        NavigableMap<Bytes, Run> next = new TreeMap<>(runs);
        next.remove(run.after);
        next.put(key, new Run(key, run.before, false, run.sequence, run.weight));
        return new DeletedRuns(next);
    }

    /**
     * Adds the run that ends with a deleted key. It absorbs earlier runs without searching them
     * again. No row may be written during the call.
     *
     * @param sequence higher with each call
     */
    DeletedRuns withDeleted(Bytes key, long sequence, Search search) {
        if (endOf(key) != null) {
            return this;
        }
        NavigableMap<Bytes, Run> next = new TreeMap<>(runs);
        Bytes after = key;
        boolean isBlocked = false;
        long weight = 1;
        while (!isBlocked) {
            Run run = previous(after);
            Bytes from = run == null ? NO_ROW : run.before;
            Bytes row = from.compareTo(after) > 0 ? NO_ROW : search.lastRow(from, after);
            if (row == null) {
                isBlocked = true;
            } else if (run != null && row.equals(NO_ROW)) {
                next.remove(run.after);
                after = run.after;
                isBlocked = run.isBlocked;
                weight += run.weight;
            } else {
                after = row;
                break;
            }
        }
        next.put(after, new Run(after, StoreKeys.next(key), isBlocked, sequence, weight));
        if (next.size() > RUNS_MAX) {
            // Scattered deletions must displace neither a long run nor one that has just begun.
            next.values().stream()
                    .sorted(Comparator.comparingLong(Run::sequence))
                    .limit(RUNS_MAX / 2)
                    .min(Comparator.comparingLong(Run::weight))
                    .ifPresent(run -> next.remove(run.after));
        }
        return new DeletedRuns(next);
    }

    private @Nullable Run previous(Bytes key) {
        Map.Entry<Bytes, Run> entry = runs.lowerEntry(key);
        return entry == null ? null : entry.getValue();
    }
}
