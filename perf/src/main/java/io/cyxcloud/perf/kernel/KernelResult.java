package io.cyxcloud.perf.kernel;

/**
 * The measurement of one kernel.
 *
 * @param gigabytesPerSecond the median iteration's throughput, in 10^9 bytes per second of CPU time
 * @param best the fastest iteration's throughput, which other processes' cache and memory use
 *     affected least
 * @param allocatedPerGib heap bytes allocated per GiB processed
 */
record KernelResult(
        KernelCase kernel, double gigabytesPerSecond, double best, double allocatedPerGib) {}
