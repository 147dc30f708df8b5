package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.placement.api.Metadata;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Divides packing or transitions among jobs. The main job serves all quiet partitions, so that a
 * trickle of objects shares one pack. It gives each busy partition a job of its own, which any
 * worker may take. Only the main job creates and removes these, so two jobs rarely move the same
 * version. A number stands for an object partition and a chunk partition. Blocking and thread-safe.
 */
record PartitionJobs(JobKind kind, Metadata metadata, IntPredicate isBusy) {
    /** Returns the partition of a job; empty for the main job. */
    static OptionalInt partitionOf(String id) {
        int slash = id.indexOf('/');
        return slash < 0
                ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(id.substring(slash + 1)));
    }

    private String idPrefix() {
        return kind.id("") + "/";
    }

    boolean exist() {
        return new JobStore(metadata).list(idPrefix()).findAny().isPresent();
    }

    /** Creates and removes jobs at a time in Unix ms, and returns the partitions without one. */
    Set<Integer> divide(long nowMs) {
        JobStore store = new JobStore(metadata);
        Set<String> existing = store.list(idPrefix()).map(JobRow::id).collect(Collectors.toSet());
        Set<Integer> quiet = new HashSet<>();
        int count = Math.max(metadata.objectPartitions(), metadata.chunkPartitions());
        for (int partition = 0; partition < count; partition++) {
            String id = idPrefix() + partition;
            if (isBusy.test(partition)) {
                JobRow job = BuiltInJob.row(kind, id, nowMs);
                var _ = store.compute(id, found -> Optional.of(found.orElse(job)));
            } else if (!existing.contains(id)
                    || store.compute(id, found -> found.filter(job -> isInPass(job, nowMs)))
                            .isEmpty()) {
                quiet.add(partition);
            }
        }
        return quiet;
    }

    /** Nobody takes a quiet partition over from a dead worker, so silence counts as an end. */
    private static boolean isInPass(JobRow job, long nowMs) {
        return !BuiltInJob.isIdle(job, nowMs)
                && Math.abs(nowMs - job.lease().renewedMs()) < JobRun.LEASE.toMillis();
    }
}
