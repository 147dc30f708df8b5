package io.cyxcloud.shardstore.engine.api;

/** How full a disk is, which determines the garbage threshold for compaction. Pure. */
public enum SpacePressure {
    /** At least a tenth of the space is available. */
    NONE(100),
    /** Less than a tenth of the space is available. */
    LOW(5),
    /** The disk accepts no more shards. */
    FULL(1);

    private static final int LOW_DIVISOR = 10;

    private final int garbagePercentMin;

    SpacePressure(int garbagePercentMin) {
        this.garbagePercentMin = garbagePercentMin;
    }

    public static SpacePressure of(long usedBytes, long availableBytes) {
        if (availableBytes == 0) {
            return FULL;
        }
        return availableBytes < (usedBytes + availableBytes) / LOW_DIVISOR ? LOW : NONE;
    }

    /**
     * Returns the garbage percentage at which a segment is compacted, given the threshold
     * configured for no pressure.
     */
    public int garbagePercentMin(int configuredPercent) {
        return Math.min(configuredPercent, garbagePercentMin);
    }
}
