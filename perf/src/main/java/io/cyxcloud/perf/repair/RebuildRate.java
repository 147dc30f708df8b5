package io.cyxcloud.perf.repair;

/**
 * The throughput of a rebuild.
 *
 * @param bytes the size of the rebuilt shards; k times as much was read
 */
record RebuildRate(long shards, long bytes, double seconds) {
    double megabytesPerSecond() {
        return bytes / 1e6 / seconds;
    }
}
