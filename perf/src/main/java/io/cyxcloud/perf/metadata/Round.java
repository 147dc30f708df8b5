package io.cyxcloud.perf.metadata;

import io.cyxcloud.perf.measure.PacedLoad;

/**
 * One measurement.
 *
 * @param keys how many there were when it began
 * @param result of a listing: entries a second, and the times of pages
 * @param instanceCores CPU time of the metadata instance, over the time that passed
 * @param otherCores the same of broker and client together
 */
record Round(long keys, PacedLoad.Result result, double instanceCores, double otherCores) {
    static final String HEADING =
            "%-10s %-9s %8s %8s %8s %8s %7s %12s %10s"
                    .formatted(
                            "keys",
                            "load",
                            "1/s",
                            "p50 ms",
                            "p99 ms",
                            "max",
                            "failed",
                            "instance us",
                            "others us");

    double p99Ms() {
        return result.p99Ns() / 1e6;
    }

    /**
     * CPU time of all three processes, in units of that of broker and client. Their work is the
     * same however many keys there are, so a machine whose speed drifts does not change it.
     */
    double cost() {
        return (instanceCores + otherCores) / otherCores;
    }

    String line(Load load) {
        return "%-10d %-9s %8.0f %8.2f %8.2f %8.1f %7d %12.1f %10.1f"
                .formatted(
                        keys,
                        load.label,
                        result.perSecond(),
                        result.p50Ns() / 1e6,
                        p99Ms(),
                        result.maxNs() / 1e6,
                        result.failed(),
                        instanceCores * 1e6 / result.perSecond(),
                        otherCores * 1e6 / result.perSecond());
    }
}
