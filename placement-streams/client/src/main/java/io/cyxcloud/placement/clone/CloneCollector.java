package io.cyxcloud.placement.clone;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.CloneState;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.placement.api.query.CloneStatus;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataResponse.ClonesResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Completes interrupted changes of snapshots and forks, and sends the commands that release the
 * data of deleted ones. It keeps no state, and any number may run. Blocking.
 *
 * @param hasBucket whether the bucket of a fork exists
 */
public record CloneCollector(Clones clones, Predicate<Clone> hasBucket) {
    /** A creation takes milliseconds. One that takes longer than this fails. */
    public static final long ABANDONED_AFTER_MS = 10 * 60_000;

    private static final int STEPS_PER_PASS_MAX = 20;

    /** The clones that a pass found, and whether another pass has work to do. */
    public record Pass(long snapshotCount, long forkCount, boolean hasMore) {}

    /** Runs one pass at a time in Unix ms. */
    public Pass run(long nowMs) {
        return clones.metadata().acrossPartitions(count -> run(nowMs, count));
    }

    private Pass run(long nowMs, int partitionCount) {
        long snapshotCount = 0;
        long forkCount = 0;
        boolean hasMore = false;
        // The first partition is last, because it forgets a dropped clone when it has swept it.
        for (int partition = partitionCount - 1; partition >= 0; partition--) {
            Bytes cursor = Bytes.EMPTY;
            do {
                ClonesResponse page =
                        clones.metadata().clones(new FindClones(partition, null, null, cursor));
                Map<BucketId, Clone> decided =
                        page.clones().stream()
                                .map(one -> one.of().source())
                                .distinct()
                                .flatMap(source -> clones.in(0, source, null).stream())
                                .collect(Collectors.toMap(one -> one.of().id(), CloneStatus::of));
                for (CloneStatus status : page.clones()) {
                    Clone clone = status.of();
                    if (partition == 0
                            && clone.state() == CloneState.DROPPED
                            && !clone.id().isSnapshot()) {
                        // The others would keep an undeleted fork, and their shares of its size.
                        clones.drop(clone.source(), clone.id(), CloneStep.ABORT);
                    }
                    hasMore |=
                            status.needsSweep()
                                    ? sweep(partition, clone)
                                    : reconcile(clone, decided.get(clone.id()), nowMs);
                    if (clone.state() == CloneState.READY) {
                        snapshotCount += clone.id().isSnapshot() ? 1 : 0;
                        forkCount += clone.id().isSnapshot() ? 0 : 1;
                    }
                }
                cursor = page.next();
            } while (cursor.size() > 0);
        }
        return new Pass(snapshotCount, forkCount, hasMore);
    }

    /**
     * Does one pass's work for a clone that was just dropped, so that usage and quotas need not
     * wait for the next pass.
     */
    public void release(Clone dropped) {
        for (int partition = clones.metadata().objectPartitions() - 1;
                partition >= 0;
                partition--) {
            if (sweep(partition, dropped)) {
                return;
            }
        }
    }

    /**
     * Releases the interrupted attempts at a snapshot that now exists. They cannot be confirmed,
     * but would count against quotas and keep the bucket from being deleted until abandoned.
     */
    public void releaseAttempts(BucketId source, String name) {
        for (CloneStatus status : clones.in(0, source, name)) {
            Clone attempt = status.of();
            if (attempt.id().isSnapshot() && attempt.state() != CloneState.READY) {
                clones.drop(source, attempt.id(), CloneStep.ABORT);
                release(attempt);
            }
        }
    }

    /** Returns whether work remains. */
    private boolean sweep(int partition, Clone clone) {
        for (int step = 0; step < STEPS_PER_PASS_MAX; step++) {
            clones.step(List.of(partition), clone.source(), clone.id(), CloneStep.SWEEP, 0);
            if (clones.in(partition, clone.source(), clone.name()).stream()
                    .noneMatch(one -> one.needsSweep() && one.of().id().equals(clone.id()))) {
                return false;
            }
        }
        return true;
    }

    /** Brings a clone into line with the first partition, and returns whether it has changed it. */
    private boolean reconcile(Clone clone, @Nullable Clone first, long nowMs) {
        boolean isOld = nowMs - clone.createdMs() > ABANDONED_AFTER_MS;
        try {
            if (first != null && first.state() == CloneState.READY) {
                if (first.lockedUntilMs() > clone.lockedUntilMs()) {
                    clones.lock(clone.source(), clone.id(), first.lockedUntilMs());
                    return true;
                }
                if (isOld
                        && clone.state() == CloneState.READY
                        && !clone.id().isSnapshot()
                        && !hasBucket.test(clone)) {
                    clones.drop(clone.source(), clone.id());
                    return true;
                }
            } else if (isOld && !clone.id().isSnapshot() && hasBucket.test(clone)) {
                // The first partition has lost the end of its log. The bucket proves that the fork
                // was ready.
                if (first != null) {
                    clones.step(Clones.FIRST, clone.source(), clone.id(), CloneStep.CONFIRM, 0);
                }
            } else if ((first != null && first.state() == CloneState.DROPPED)
                    || (isOld && clone.lockedUntilMs() < nowMs)) {
                clones.drop(clone.source(), clone.id(), CloneStep.ABORT);
                return true;
            }
            return false;
        } catch (CloneException e) {
            return false; // Its creator or another collector was faster.
        }
    }
}
