package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ExceptedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.Unreplicated;
import io.cyxcloud.placement.listing.core.Listing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How far a bucket's replication has come.
 *
 * @param recoveryPointMs every write that the rules select, and that was acknowledged before this
 *     time, is at the target or is an exception, Unix ms; 0 while existing versions may be missing
 * @param pendingVersions includes delete markers and failed versions
 * @param exceptionCount the number of versions that the recovery point does not cover
 * @param exceptions the first of them, by key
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
        long exceptionCount,
        List<ExceptedVersion> exceptions,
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

    /** Reads the progress of every bucket that has a target. */
    public static List<ReplicationProgress> readAll(Metadata metadata) {
        return new JobStore(metadata)
                .list(JobKind.REPLICATION.id(""))
                .filter(job -> !job.spec().isShare())
                .map(job -> read(metadata, job))
                .toList();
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
        long exceptionCount = 0;
        List<ExceptedVersion> exceptions = new ArrayList<>();
        for (int partition = 0; metadata.hasObjectPartition(partition); partition++) {
            UnreplicatedResponse queue =
                    metadata.unreplicated(
                            new FindUnreplicated(partition, spec.bucket(), Bytes.EMPTY, 1));
            pending = pending.plus(queue.total());
            failed += queue.failedCount();
            if (scan.isPresent()) {
                exceptionCount += queue.exceptionCount();
                exceptions.addAll(queue.exceptions());
            }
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
                exceptionCount,
                exceptions.stream()
                        .sorted(Comparator.comparing(ExceptedVersion::key, Listing::compareUtf8))
                        .limit(UnreplicatedResponse.EXCEPTIONS_MAX)
                        .toList(),
                scan.map(ReplicationTarget.Scan::count).orElse(0L),
                job.rate(),
                isCompared && pending.objectCount() == 0 ? "" : problem,
                atMs);
    }

    /** Returns whether a worker has something to compare or to send. */
    public boolean hasWork() {
        return state == State.COMPARING || (state == State.COMPARED && pendingVersions > 0);
    }

    /** Returns whether no failure, comparison or operator holds the queue back. */
    public boolean runsAtFullSpeed() {
        return state == State.COMPARED && rate == 0 && problem.isEmpty();
    }

    /** Returns whether a job has work, or a saved failure or count that may be out of date. */
    static boolean needsWorker(Metadata metadata, JobRow job) {
        ReplicationProgress now = read(metadata, job);
        return now.hasWork()
                || !job.progress().problem().isEmpty()
                || !ReplicationTarget.Scan.of(job)
                        .trouble()
                        .equals(new Trouble(0, now.exceptionCount()));
    }

    /** Returns one line for an operator. */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "%s -> %s/%s: %s%s; %s pending (%s), %,d failed%s%s",
                bucket,
                endpoint,
                targetBucket,
                switch (state) {
                    case NO_RULES -> "no rules; ";
                    case COMPARING -> Plural.of(scannedKeys, "key") + " compared so far; ";
                    case COMPARED, PAUSED -> "";
                },
                recoveryPointMs == 0
                        ? "no recovery point yet"
                        : "recovery point " + Instant.ofEpochMilli(recoveryPointMs),
                Plural.of(pendingVersions, "version"),
                Plural.of(pendingBytes, "byte"),
                failedVersions,
                problem.isEmpty() ? "" : "; " + problem,
                exceptionCount == 0 ? "" : "; " + describeExceptions());
    }

    private String describeExceptions() {
        return exceptions.stream()
                .map(one ->
                        "%s (version %s): %s".formatted(one.key(), one.versionId(), one.reason()))
                .collect(
                        Collectors.joining(
                                "; ",
                                Trouble.exceptions(exceptionCount) + ": ",
                                exceptionCount > exceptions.size() ? "; ..." : ""));
    }
}
