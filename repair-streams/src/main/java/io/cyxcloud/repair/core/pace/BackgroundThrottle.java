package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.value.DiskId;
import java.util.Map;

/**
 * The fraction of their budgets that repair and rebalancing may currently use. Immutable.
 *
 * @param ofCluster the cluster-wide fraction, above 0 and at most 1
 * @param ofRunning fractions for individually throttled disks; other disks have no entry
 */
public record BackgroundThrottle(double ofCluster, Map<DiskId, Double> ofRunning) {
    /** No throttling. */
    public static final BackgroundThrottle FULL = new BackgroundThrottle(1, Map.of());

    public BackgroundThrottle {
        ofRunning = Map.copyOf(ofRunning);
        if (!isFraction(ofCluster)
                || !ofRunning.values().stream().allMatch(BackgroundThrottle::isFraction)) {
            throw new IllegalArgumentException(
                    "throttle fractions must be above 0 and at most 1: " + ofCluster);
        }
    }

    private static boolean isFraction(double fraction) {
        return fraction > 0 && fraction <= 1;
    }

    /** Returns the fraction of its budget that the disk may use. */
    public double of(DiskId disk) {
        return Math.min(ofCluster, ofRunning.getOrDefault(disk, 1.0));
    }
}
