package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.StorageClass;
import java.util.List;

/**
 * Timeouts and thresholds of the failure detector.
 *
 * @param suspectedAfterMs the silence after which a disk receives no new shards; must exceed a
 *     tolerated pause of 3 s plus the 1 s heartbeat interval and the log's latency
 * @param failedAfterMs the silence after which a disk's shards count as unavailable; under 10 s
 * @param quietMs if no disk sends a heartbeat for this long, the detector assumes that it is
 *     isolated; this plus the 1 s heartbeat interval must stay below {@code suspectedAfterMs}
 * @param pauseMs a longer gap between ticks means that the detector itself was paused
 * @param massWindowMs disks that fall silent within this window count as falling silent together
 * @param massDisksMin the minimum number of silent machines that can be treated as a local problem
 * @param drainMsMin the minimum duration of a drain, see {@link #DRAIN_MS_MIN}
 * @param classes the storage classes that the remaining disks must support when a disk is drained
 */
public record MembershipLimits(
        long suspectedAfterMs,
        long failedAfterMs,
        long quietMs,
        long pauseMs,
        long massWindowMs,
        int massDisksMin,
        long drainMsMin,
        List<StorageClass> classes) {
    /**
     * The default minimum duration of a drain. It exceeds the time that a writer needs to read a
     * new map epoch, push a shard and retry the push on another disk. This matters because a chunk
     * in flight does not count against the disk until it reaches its quorum.
     */
    public static final long DRAIN_MS_MIN = 45_000;

    public static final MembershipLimits DEFAULT =
            new MembershipLimits(5_000, 8_000, 2_000, 1_000, 10_000, 3);

    /** Limits for four heartbeats per second, which fail a disk within 3 s. */
    public static final MembershipLimits FAST =
            new MembershipLimits(1_250, 2_250, 1_000, 1_000, 3_000, 3);

    /** Creates limits with the default drain duration and all storage classes. */
    public MembershipLimits(
            long suspectedAfterMs,
            long failedAfterMs,
            long quietMs,
            long pauseMs,
            long massWindowMs,
            int massDisksMin) {
        this(
                suspectedAfterMs,
                failedAfterMs,
                quietMs,
                pauseMs,
                massWindowMs,
                massDisksMin,
                DRAIN_MS_MIN,
                StorageClass.ALL);
    }

    public MembershipLimits {
        classes = List.copyOf(classes);
        if (pauseMs >= suspectedAfterMs
                || quietMs >= suspectedAfterMs
                || suspectedAfterMs >= failedAfterMs
                || massDisksMin < 2) {
            throw new IllegalArgumentException(
                    "expected pauseMs and quietMs < suspectedAfterMs < failedAfterMs, and"
                            + " massDisksMin >= 2");
        }
    }

    /** Returns a copy with the given minimum drain duration and storage classes. */
    public MembershipLimits withDrains(long otherMsMin, List<StorageClass> otherClasses) {
        return new MembershipLimits(
                suspectedAfterMs,
                failedAfterMs,
                quietMs,
                pauseMs,
                massWindowMs,
                massDisksMin,
                otherMsMin,
                otherClasses);
    }
}
