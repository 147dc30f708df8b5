package io.cyxcloud.perf.compare;

/** The CPU time that a server used during an interval, and the interval's length. */
record Usage(double cpuSeconds, double seconds) {
    static final Usage NONE = new Usage(0, 0);

    Usage plus(Usage other) {
        return new Usage(cpuSeconds + other.cpuSeconds, seconds + other.seconds);
    }

    Usage minus(Usage other) {
        return new Usage(cpuSeconds - other.cpuSeconds, seconds - other.seconds);
    }

    /** Returns the mean number of busy cores. */
    double cores() {
        return seconds > 0 ? cpuSeconds / seconds : 0;
    }
}
