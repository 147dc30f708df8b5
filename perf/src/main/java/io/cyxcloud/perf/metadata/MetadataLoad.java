package io.cyxcloud.perf.metadata;

/** The metadata loads, each with its performance target on two cores with one broker. */
enum MetadataLoad {
    LOOK_UPS("lookups", 5_000, 10),
    /** Lists sequential pages of 1,000 keys. The rate counts entries. */
    LISTING("listing", 100_000, Double.POSITIVE_INFINITY),
    COMMITS("commits", 3_000, Double.POSITIVE_INFINITY);

    final String label;
    final int perSecondMin;

    /** The latency target, or infinity if the load has none. */
    final double p99MsBelow;

    MetadataLoad(String label, int perSecondMin, double p99MsBelow) {
        this.label = label;
        this.perSecondMin = perSecondMin;
        this.p99MsBelow = p99MsBelow;
    }

    /**
     * Returns the unmeasured settling time, in rounds. Lookups need longer, because compactions and
     * JIT compilation continue after the preceding writes. Commits would add too many keys in that
     * time.
     */
    double settlingRounds() {
        return this == LOOK_UPS ? 3 : 0.5;
    }

    /** Returns whether the load runs at a fixed rate. */
    boolean isFixedRate() {
        return this != LISTING;
    }
}
