package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.client.routing.Partitions;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A part of a bucket's keys, and the parameters of the job that replicates it. The count of shares
 * divides that of the partitions, also after they have grown, so no key ever changes its share.
 *
 * @param parentRun identifies the run of the bucket's job that has created it
 */
public record Share(String parentRun, int index, int count) {
    static final Share WHOLE = new Share("", 0, 1);

    /** Each share lists all keys for a comparison, and renews a lease. */
    private static final int COUNT_WANTED = 16;

    static List<Share> divide(JobRow parent, int partitionCount) {
        int count =
                IntStream.range(COUNT_WANTED, partitionCount)
                        .filter(divisor -> partitionCount % divisor == 0)
                        .findFirst()
                        .orElse(partitionCount);
        return IntStream.range(0, count).mapToObj(i -> new Share(runOf(parent), i, count)).toList();
    }

    static String runOf(JobRow parent) {
        return parent.spec().startedMs() + "/" + parent.lease().epoch();
    }

    /** A rate limit applies to the whole bucket, so it needs a single worker. */
    boolean isWantedBy(JobRow parent) {
        return parentRun.equals(runOf(parent))
                && parent.state() == JobState.RUNNING
                && parent.rate() == 0;
    }

    IntStream partitions(int partitionCount) {
        return IntStream.range(0, partitionCount).filter(partition -> partition % count == index);
    }

    boolean has(BucketId bucket, String key) {
        return Partitions.of(bucket, key, count) == index;
    }

    /** Returns a new job. It uses its parent's target and credentials. */
    JobRow job(JobSpec parent, ReplicationTarget.Scan from) {
        return JobRow.of(
                        new JobSpec(
                                parent.id() + "/" + index,
                                parent.kind(),
                                parent.bucketName(),
                                parent.bucket(),
                                parent.description(),
                                parent.principal(),
                                parent.caller(),
                                parent.startedMs(),
                                Json.text(this),
                                false))
                .withProgress(JobProgress.startingAt(Json.text(from)));
    }
}
