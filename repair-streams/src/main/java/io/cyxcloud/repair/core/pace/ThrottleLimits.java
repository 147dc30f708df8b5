package io.cyxcloud.repair.core.pace;

/**
 * Controls when and how far background work is throttled.
 *
 * @param floor fraction of the budget that is available at any latency; above 0 and at most 1
 * @param clusterRise tolerated cluster-wide rise of latency over its baseline; 0.15 means 15 %
 * @param diskRise tolerated rise on a single disk, which has fewer samples
 */
public record ThrottleLimits(double floor, double clusterRise, double diskRise) {
    /**
     * With a floor of one eighth, rebuilding a lost disk takes hours instead of one hour, but not
     * days.
     */
    public static final ThrottleLimits DEFAULT = of(0.125);

    public ThrottleLimits {
        if (!(floor > 0 && floor <= 1) || !(clusterRise > 0) || !(diskRise > 0)) {
            throw new IllegalArgumentException(
                    "expected a floor in (0, 1] and positive latency rises: " + this);
        }
    }

    /** Returns limits with the default latency tolerances. */
    public static ThrottleLimits of(double floor) {
        return new ThrottleLimits(floor, 0.15, 1);
    }
}
