package io.cyxcloud.perf.compare;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of a comparison.
 *
 * @param workloads in running order
 * @param rounds the number of turns of each server in each workload
 * @param turn the time during which a turn starts requests
 * @param warmup the unmeasured load on CyxCloud, including the storing of objects to read
 * @param idleAfter the time from the load to the idle measurement; empty to skip both
 * @param tree the directory that {@link Workload#SYNC} uploads
 * @param hasFigureTargets whether the targets of the {@link Figure}s apply to this setup
 * @param objectCountMax the number of objects that GETs read, if they fit in 256 MiB
 */
record ComparePlan(
        List<Workload> workloads,
        Disks disks,
        int rounds,
        Duration turn,
        Duration warmup,
        Optional<Duration> idleAfter,
        boolean restarts,
        Optional<Path> tree,
        boolean hasFigureTargets,
        int objectCountMax) {
    private static final long READ_SET_BYTES_MAX = 256L << 20;

    ComparePlan {
        workloads = List.copyOf(workloads);
    }

    /** Returns the number of objects that a GET workload reads. */
    int objectCount(Workload workload) {
        return Math.clamp(READ_SET_BYTES_MAX / workload.objectBytes(), 1, objectCountMax);
    }
}
