package io.cyxcloud.perf.metadata;

import io.cyxcloud.perf.measure.OpenLoopLoad;

/**
 * One measurement round.
 *
 * @param keys the number of keys at the start
 * @param result the rate and latencies; for listings, entries per second and latency per page
 * @param serverCores the server's CPU time divided by the elapsed time
 * @param clientCores the same for the client
 */
record MetadataRound(
        long keys, OpenLoopLoad.Result result, double serverCores, double clientCores) {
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
                            "server us",
                            "client us");

    double p99Ms() {
        return result.p99Ns() / 1e6;
    }

    /**
     * Returns the CPU time of both processes relative to that of the client. Its work does not
     * depend on the key count, so the ratio is unaffected by drift in the machine's speed.
     */
    double cost() {
        return (serverCores + clientCores) / clientCores;
    }

    String line(MetadataLoad load) {
        return "%-10d %-9s %8.0f %8.2f %8.2f %8.1f %7d %12.1f %10.1f"
                .formatted(
                        keys,
                        load.label,
                        result.perSecond(),
                        result.p50Ns() / 1e6,
                        p99Ms(),
                        result.maxNs() / 1e6,
                        result.failed(),
                        serverCores * 1e6 / result.perSecond(),
                        clientCores * 1e6 / result.perSecond());
    }
}
