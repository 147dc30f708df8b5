package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.DeletionId;
import java.util.List;

/**
 * A deleted bucket that can be brought back.
 *
 * @param row its last state
 * @param deletedMs Unix ms
 * @param endedJobs the unfinished jobs that the deletion removed, except restores
 */
public record DeletedBucket(
        BucketRow row, DeletionId deletion, long deletedMs, List<JobKind> endedJobs) {
    public DeletedBucket {
        endedJobs = List.copyOf(endedJobs);
    }
}
