package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.Unreplicated;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * How far a bucket's replication has come.
 *
 * @param recoveryPointMs every write that the rules select, and that was acknowledged before this
 *     time, is at the target, Unix ms; 0 while existing versions may be missing
 * @param pendingVersions includes delete markers and failed versions
 * @param scannedKeys the progress of the comparison
 * @param atMs when this was read, Unix ms
 */
public record ReplicationProgress(
        String bucket,
        String endpoint,
        String targetBucket,
        State state,
        long recoveryPointMs,
        long pendingVersions,
        long pendingBytes,
        long failedVersions,
        long scannedKeys,
        long rate,
        String problem,
        long atMs) {
    public enum State {
        NO_RULES,
        COMPARING,
        COMPARED,
        PAUSED
    }

    /** Reads the state from the partitions, so it is exact even if no worker runs. */
    public static ReplicationProgress read(Metadata metadata, JobRow job) {
        JobSpec spec = job.spec();
        long atMs = System.currentTimeMillis();
        long pointMs = atMs;
        // A scan queues its failures before it is done, so it is read before the queues.
        ReplicationTarget.Scan stored = ReplicationTarget.Scan.of(job);
        ReplicationTarget target = ReplicationTarget.of(job);
        Optional<ReplicationTarget.Scan> scan =
                metadata.setting(spec.bucketName(), BucketSetting.REPLICATION)
                        .map(stored::forRules);
        boolean isCompared = scan.filter(ReplicationTarget.Scan::done).isPresent();
        StoredSize pending = StoredSize.NONE;
        long failed = 0;
        for (int partition = 0; partition < metadata.objectPartitions(); partition++) {
            UnreplicatedResponse queue =
                    metadata.unreplicated(
                            new FindUnreplicated(partition, spec.bucket(), Bytes.EMPTY, 1));
            pending = pending.plus(queue.total());
            failed += queue.failedCount();
            for (Unreplicated oldest : queue.versions()) {
                pointMs = Math.min(pointMs, oldest.sinceMs());
            }
        }
        State state =
                scan.isEmpty()
                        ? State.NO_RULES
                        : job.state() == JobState.PAUSED
                                ? State.PAUSED
                                : isCompared ? State.COMPARED : State.COMPARING;
        String problem =
                job.progress().problem().isEmpty() ? stored.summary() : job.progress().problem();
        return new ReplicationProgress(
                spec.bucketName(),
                target.endpoint(),
                target.bucket(),
                state,
                isCompared ? pointMs : 0,
                pending.objectCount(),
                pending.sizeBytes(),
                failed,
                scan.map(ReplicationTarget.Scan::count).orElse(0L),
                job.rate(),
                isCompared && pending.objectCount() == 0 ? "" : problem,
                atMs);
    }

    /** Returns whether a worker has something to compare or to send. */
    public boolean hasWork() {
        return state == State.COMPARING || (state == State.COMPARED && pendingVersions > 0);
    }

    /** Returns one line for an operator. */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "%s -> %s/%s: %s%s; %,d versions pending (%,d bytes), %,d failed%s",
                bucket,
                endpoint,
                targetBucket,
                switch (state) {
                    case NO_RULES -> "no rules; ";
                    case COMPARING -> scannedKeys + " keys compared so far; ";
                    case COMPARED, PAUSED -> "";
                },
                recoveryPointMs == 0
                        ? "no recovery point yet"
                        : "recovery point " + Instant.ofEpochMilli(recoveryPointMs),
                pendingVersions,
                pendingBytes,
                failedVersions,
                problem.isEmpty() ? "" : "; " + problem);
    }
}
