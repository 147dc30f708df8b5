package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.Plural;
import java.util.ArrayList;
import java.util.List;

/**
 * What needs an operator in a replication. The worker saves it with the job, so that the cluster's
 * status reads the jobs and no queue.
 *
 * @param failingSinceMs the start of an unbroken run of failures, Unix ms; 0 if there is none
 */
public record Trouble(long failingSinceMs, long exceptionCount) {
    static final Trouble NONE = new Trouble(0, 0);

    /** A failover on either side takes up to this long, and needs nobody. */
    static final long FAILING_MS_MAX = 15_000;

    /** Returns the successor of this value after a look at the queues. */
    Trouble next(boolean isFailing, long exceptions, long nowMs) {
        return new Trouble(
                !isFailing ? 0 : failingSinceMs > 0 ? failingSinceMs : nowMs, exceptions);
    }

    /** Returns the alerts of a replication job. They name no keys, which not everyone may see. */
    public static List<Alert> alerts(JobRow job, long nowMs) {
        Trouble saved = ReplicationTarget.Scan.of(job).trouble();
        String bucket = job.spec().bucketName();
        boolean isFailing =
                !job.progress().problem().isEmpty()
                        || (saved.failingSinceMs > 0
                                && nowMs - saved.failingSinceMs > FAILING_MS_MAX);
        List<Alert> alerts = new ArrayList<>();
        if (isFailing && job.state() == JobState.RUNNING) {
            alerts.add(
                    new Alert(
                            AlertKind.REPLICATION_FAILING,
                            false,
                            "the replication of %s is failing; 'cyxcloud job replication' shows why"
                                    .formatted(bucket)));
        }
        if (saved.exceptionCount > 0) {
            alerts.add(
                    new Alert(
                            AlertKind.REPLICATION_EXCEPTIONS,
                            false,
                            "the replication of %s has %s; see 'cyxcloud job replication'"
                                    .formatted(bucket, exceptions(saved.exceptionCount))));
        }
        return alerts;
    }

    static String exceptions(long count) {
        return Plural.of(count, "exception");
    }
}
