package io.cyxcloud.repair.core;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;

/**
 * Limits on the concurrent repairs that one process schedules.
 *
 * <p>Less urgent repairs leave headroom, so that more urgent ones need not wait: {@link
 * Urgency#PATIENT} repairs use up to half of the budget, {@link Urgency#SOON} three quarters, and
 * moves a quarter. When gateway requests slow down, the {@link BackgroundThrottle} reduces these
 * limits further. Chunks at the write quorum keep at least half of their limit, and chunks with k
 * available shards are never throttled.
 *
 * @param repairsMax commands in flight
 * @param repairsPerDiskMax commands in flight per target disk
 * @param bytesMax bytes that in-flight repairs read and write; a single repair may exceed it
 * @param bytesPerDiskMax bytes to be written to one disk; a single shard may exceed it
 * @param bytesPerLinkMax bytes that one datacenter receives from others, assuming that the nearest
 *     shards are read from the target's datacenter; a single repair may exceed it
 */
public record RepairBudget(
        int repairsMax,
        int repairsPerDiskMax,
        long bytesMax,
        long bytesPerDiskMax,
        long bytesPerLinkMax) {
    /**
     * About 50 repairs of 4 MiB chunks or 7 of 32 MiB, which keeps agents busy while outcomes are
     * in transit. Each agent bounds its own concurrency.
     */
    public static final RepairBudget DEFAULT = of(64);

    private static final long BYTES_PER_REPAIR = 4L << 20;
    private static final int DISK_DIVISOR = 4;
    private static final int LINK_DIVISOR = 2;
    private static final int EIGHTHS = 8;

    /**
     * Period over which a fractional limit is applied, by allowing one extra repair for part of it.
     */
    private static final long DUTY_CYCLE_MS = 2_000;

    private static final double URGENT_FRACTION_MIN = 0.5;

    public RepairBudget {
        if (repairsMax < 1
                || repairsPerDiskMax < 1
                || bytesMax < 1
                || bytesPerDiskMax < 1
                || bytesPerLinkMax < 1
                || bytesPerDiskMax > bytesMax) {
            throw new IllegalArgumentException(
                    "repair budget limits must be positive, and bytesPerDiskMax at most bytesMax: "
                            + this);
        }
    }

    /**
     * Returns a budget of 4 MiB per repair. One disk may receive a quarter of it, and one
     * datacenter half of it from others.
     */
    public static RepairBudget of(int repairsMax) {
        long bytesMax = repairsMax * BYTES_PER_REPAIR;
        return new RepairBudget(
                repairsMax,
                Math.ceilDiv(repairsMax, DISK_DIVISOR),
                bytesMax,
                bytesMax / DISK_DIVISOR,
                bytesMax / LINK_DIVISOR);
    }

    /**
     * Returns how many commands may be in flight now. The fractional part of a throttled limit is
     * granted for that fraction of the time, so the result can be 0.
     */
    int repairsMax(Urgency urgency, BackgroundThrottle throttle, long nowMs) {
        int unthrottledMax = Math.max(1, repairsMax * eighths(urgency) / EIGHTHS);
        double phase = (double) Math.floorMod(nowMs, DUTY_CYCLE_MS) / DUTY_CYCLE_MS;
        return (int)
                Math.floor(
                        unthrottledMax * effectiveFraction(urgency, throttle.ofCluster()) + phase);
    }

    /** Returns how many commands may be in flight to one target disk. */
    int repairsPerDiskMax(Urgency urgency, BackgroundThrottle throttle, DiskId disk) {
        return Math.max(
                1, (int) (repairsPerDiskMax * effectiveFraction(urgency, throttle.of(disk))));
    }

    private static double effectiveFraction(Urgency urgency, double fraction) {
        return switch (urgency) {
            case LAST -> 1;
            case URGENT -> Math.max(URGENT_FRACTION_MIN, fraction);
            case SOON, PATIENT, MOVE -> fraction;
        };
    }

    long bytesMax(Urgency urgency) {
        return bytesMax / EIGHTHS * eighths(urgency);
    }

    private static int eighths(Urgency urgency) {
        return switch (urgency) {
            case LAST -> EIGHTHS;
            case URGENT -> 7;
            case SOON -> 6;
            case PATIENT -> 4;
            case MOVE -> 2;
        };
    }
}
