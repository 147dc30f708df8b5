package io.cyxcloud.perf.metadata;

/** What is measured, each with what it has to reach on two cores with one broker. */
enum Load {
    LOOK_UPS("look-ups", 5_000, 2),
    /** Counts entries, in pages of 1,000, one after the other. */
    LISTING("listing", 100_000, Double.POSITIVE_INFINITY),
    COMMITS("commits", 3_000, 20);

    final String label;
    final int perSecondMin;
    final double p99MsBelow;

    Load(String label, int perSecondMin, double p99MsBelow) {
        this.label = label;
        this.perSecondMin = perSecondMin;
        this.p99MsBelow = p99MsBelow;
    }

    /**
     * For how many rounds' time it runs before it is measured. Look-ups follow writes, whose
     * compactions and compilations go on for a while; commits would add too many keys meanwhile.
     */
    double settlingRounds() {
        return this == LOOK_UPS ? 3 : 0.5;
    }

    /** Whether it is offered at a rate and judged by its times. */
    boolean isPaced() {
        return this != LISTING;
    }
}
