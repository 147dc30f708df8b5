package io.cyxcloud.machine.disk;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Judges a disk by the time that its probes take, compared with the machine's other file systems.
 * Waiting is counted in rounds of about a second, so a pause of the whole process does not look
 * like a hanging disk. Does no I/O; not thread-safe.
 */
final class WritePace {
    /** Leaves two thirds of the 15 s for a failover to the log and the stores. */
    static final int HANG_ROUNDS = 4;

    /** A busy disk has slow writes too, but not only those. */
    static final int SLOW_SYNCS = 5;

    /** Two or more syncs suffice if they take this long, or a slower disk would be found later. */
    private static final long SLOW_TOTAL_MS = 3_500;

    /** After this many quick syncs in a row, a disk is evidence that the host works. */
    static final int QUICK_SYNCS = 3;

    /** Leaves room for a sync that queues behind nine others on a slow hard disk. */
    static final long SLOW_MS = 500;

    private static final int SLOW_FACTOR = 50;

    /**
     * The limit for a disk that every commit of the folds waits for. A commit takes up to ten
     * syncs, and its transaction is aborted after 5 s, so no request succeeds at twice this time.
     */
    static final long AWAITED_SLOW_MS = 250;

    /** Applies to the other disks' slowest syncs, so that a load on all disks removes none. */
    private static final int AWAITED_SLOW_FACTOR = 5;

    private int waitedRounds;

    private int awaitedRounds;

    private int quickSyncs;

    /** The times of the last syncs, newest first. */
    private final Deque<Long> syncsMs = new ArrayDeque<>(Collections.nCopies(SLOW_SYNCS, 0L));

    /** Records a round in which the probe did not return. */
    void onWaiting() {
        if (++waitedRounds > 1) {
            quickSyncs = 0;
        }
    }

    void onWritten(boolean isSynced, long elapsedMs) {
        waitedRounds = 0;
        if (isSynced) {
            syncsMs.removeLast();
            syncsMs.addFirst(elapsedMs);
            quickSyncs = elapsedMs >= SLOW_MS ? 0 : Math.min(QUICK_SYNCS, quickSyncs + 1);
        }
    }

    /**
     * Records whether the log waits for the disk in this round. The lower limit applies after a few
     * such rounds, because the syncs before them may have queued behind a replica's first copy.
     */
    void onRound(boolean isAwaited) {
        awaitedRounds = isAwaited ? Math.min(SLOW_SYNCS, awaitedRounds + 1) : 0;
    }

    /** Returns whether the disk needs watching, for which all disks sync in every round. */
    boolean isInDoubt() {
        return waitedRounds > 0 || syncsMs.getFirst() >= SLOW_MS;
    }

    /** Returns whether a write has waited for more than a round. */
    boolean isOverdue() {
        return waitedRounds > 1;
    }

    /**
     * Returns whether writes hang: for a short time while another disk works, or else for {@code
     * roundsMax}.
     */
    boolean hangs(List<WritePace> others, int roundsMax) {
        return waitedRounds
                > (others.stream().anyMatch(WritePace::isQuick) ? HANG_ROUNDS : roundsMax);
    }

    /** Returns whether writes are persistently far slower than on every other disk. */
    boolean isSlow(List<WritePace> others) {
        if (others.isEmpty() || !others.stream().allMatch(WritePace::isQuick)) {
            return false;
        }
        long limitMs = others.stream().mapToLong(this::limitMsBeside).max().orElseThrow();
        LongSummaryStatistics slow =
                syncsMs.stream()
                        .mapToLong(ms -> ms)
                        .takeWhile(ms -> ms >= limitMs)
                        .summaryStatistics();
        return slow.getCount() == SLOW_SYNCS
                || (slow.getCount() > 1 && slow.getSum() >= SLOW_TOTAL_MS);
    }

    private long limitMsBeside(WritePace other) {
        List<Long> recentMs = other.syncsMs.stream().limit(QUICK_SYNCS).toList();
        long limitMs = Math.max(SLOW_MS, SLOW_FACTOR * Collections.min(recentMs));
        return awaitedRounds < SLOW_SYNCS
                ? limitMs
                : Math.clamp(
                        AWAITED_SLOW_FACTOR * Collections.max(recentMs), AWAITED_SLOW_MS, limitMs);
    }

    boolean isQuick() {
        return quickSyncs == QUICK_SYNCS;
    }
}
