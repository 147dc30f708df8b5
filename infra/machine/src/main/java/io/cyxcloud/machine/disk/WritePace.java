package io.cyxcloud.machine.disk;

import io.cyxcloud.machine.core.SyncTimes;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/**
 * Judges a disk by the time that its probes and its log replica's syncs take, compared with the
 * machine's other file systems. Waiting is counted in rounds of about a second, so a pause of the
 * whole process does not look like a hanging disk. Does no I/O; not thread-safe.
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

    /**
     * The limit for a disk whose log replica can move to another. A request waits for up to two
     * commits of the folds, or about 40 syncs, so each would take up to 6 s from here on.
     */
    static final long LOG_SLOW_MS = 150;

    /** The limit for any disk. It lets a sync queue behind nine others on a slow hard disk. */
    static final long VERY_SLOW_MS = 500;

    private static final int VERY_SLOW_FACTOR = 50;

    private int waitedRounds;

    private int awaitedRounds;

    private long replicaMs;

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
            quickSyncs = elapsedMs >= VERY_SLOW_MS ? 0 : Math.min(QUICK_SYNCS, quickSyncs + 1);
        }
    }

    /**
     * Records whether the log waits for the disk in this round. That counts only after a few such
     * rounds, because the syncs before them may have queued while its replica caught up.
     *
     * @param logSyncMs the time that each of the replica's recent syncs has taken at least
     */
    void onRound(boolean isAwaited, long logSyncMs) {
        awaitedRounds = isAwaited ? Math.min(SLOW_SYNCS, awaitedRounds + 1) : 0;
        replicaMs = isAwaited() ? logSyncMs : 0;
    }

    /** Returns whether the disk needs watching, for which all disks sync in every round. */
    boolean isInDoubt() {
        return waitedRounds > 0 || syncsMs.getFirst() >= VERY_SLOW_MS;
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

    /**
     * Returns whether writes are persistently far slower than on every other disk.
     *
     * @param hasSpare whether another disk can take over a log replica. If not, the disk would stay
     *     out of service, and its shards are worth more delay
     */
    boolean isSlow(List<WritePace> others, boolean hasSpare) {
        return !others.isEmpty()
                && others.stream()
                        .allMatch(other -> other.isQuick() && isSlowBeside(other, hasSpare));
    }

    private boolean isSlowBeside(WritePace other, boolean hasSpare) {
        SyncTimes own = times();
        long limitMs = Math.max(VERY_SLOW_MS, VERY_SLOW_FACTOR * Collections.min(other.recentMs()));
        return own.sustainedMs() >= limitMs
                || (isAwaited()
                        && own.isSlowBeside(other.times(), hasSpare ? LOG_SLOW_MS : VERY_SLOW_MS));
    }

    boolean isAwaited() {
        return awaitedRounds == SLOW_SYNCS;
    }

    SyncTimes times() {
        return new SyncTimes(
                Math.max(replicaMs, sustainedMs()),
                isOverdue() ? SyncTimes.UNKNOWN.peakMs() : Collections.max(recentMs()));
    }

    /** A write that is still waiting counts too, and suffices alone once it hangs. */
    private long sustainedMs() {
        long waitingMs = TimeUnit.SECONDS.toMillis(Math.max(0, waitedRounds - 1));
        Deque<Long> withWaiting = new ArrayDeque<>(syncsMs);
        withWaiting.removeLast();
        withWaiting.addFirst(waitingMs);
        return waitedRounds > HANG_ROUNDS
                ? waitingMs
                : Math.max(shortestMs(syncsMs), shortestMs(withWaiting));
    }

    /** Returns the shortest of the newest syncs, of which it takes as few as prove slowness. */
    private static long shortestMs(Deque<Long> syncsMs) {
        LongSummaryStatistics newest = new LongSummaryStatistics();
        for (long elapsedMs : syncsMs) {
            newest.accept(elapsedMs);
            if (newest.getCount() > 1 && newest.getSum() >= SLOW_TOTAL_MS) {
                break;
            }
        }
        return newest.getMin();
    }

    private List<Long> recentMs() {
        return syncsMs.stream().limit(QUICK_SYNCS).toList();
    }

    boolean isQuick() {
        return quickSyncs == QUICK_SYNCS;
    }
}
