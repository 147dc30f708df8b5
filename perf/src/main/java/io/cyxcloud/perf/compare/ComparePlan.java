package io.cyxcloud.perf.compare;

import java.time.Duration;
import java.util.List;

/**
 * The parameters of a comparison.
 *
 * @param workloads in running order
 * @param rounds the number of turns of each server in each workload
 * @param turn the time during which a turn starts requests
 * @param warmup the unmeasured load on each server, including the storing of objects to read
 * @param settle the time to wait for deferred work if the last workload writes
 * @param objectCountMax the number of objects that GETs read, if they fit in 256 MiB
 */
record ComparePlan(
        List<Workload> workloads,
        Disks disks,
        int rounds,
        Duration turn,
        Duration warmup,
        Duration settle,
        int objectCountMax) {
    private static final long READ_SET_BYTES_MAX = 256L << 20;

    ComparePlan {
        workloads = List.copyOf(workloads);
    }

    List<Workload> workloadsIn(Layout layout) {
        return workloads.stream().filter(workload -> workload.layout() == layout).toList();
    }

    /** Returns the number of objects that a GET workload reads. */
    int objectCount(Workload workload) {
        return Math.clamp(READ_SET_BYTES_MAX / workload.objectBytes(), 1, objectCountMax);
    }
}
