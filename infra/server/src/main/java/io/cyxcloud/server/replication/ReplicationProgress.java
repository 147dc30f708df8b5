package io.cyxcloud.server.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.events.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.query.Unreplicated;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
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
        RUNNING,
        PAUSED
    }

    /**
     * Reads the state from the partitions, so it is exact even if no worker runs. Empty without a
     * target.
     */
    public static Optional<ReplicationProgress> read(Metadata metadata, BucketRow bucket) {
        long atMs = System.currentTimeMillis();
        long pointMs = atMs;
        // A scan queues its failures before it is done, so it is read before the queues.
        ReplicationTarget target =
                ReplicationTarget.store(metadata).read(bucket.name()).orElse(null);
        if (target == null) {
            return Optional.empty();
        }
        Optional<ReplicationTarget.Scan> scan =
                metadata.setting(bucket.name(), BucketSetting.REPLICATION)
                        .map(target.scan()::forRules);
        boolean isCompared = scan.filter(ReplicationTarget.Scan::done).isPresent();
        StoredSize pending = StoredSize.NONE;
        long failed = 0;
        for (int partition = 0; partition < metadata.objectPartitions(); partition++) {
            UnreplicatedResponse queue =
                    metadata.unreplicated(
                            new FindUnreplicated(partition, bucket.bucket(), Bytes.EMPTY, 1));
            pending = pending.plus(queue.total());
            failed += queue.failedCount();
            for (Unreplicated oldest : queue.versions()) {
                pointMs = Math.min(pointMs, oldest.sinceMs());
            }
        }
        State state =
                scan.isEmpty()
                        ? State.NO_RULES
                        : target.paused()
                                ? State.PAUSED
                                : isCompared ? State.RUNNING : State.COMPARING;
        return Optional.of(
                new ReplicationProgress(
                        bucket.name(),
                        target.endpoint(),
                        target.bucket(),
                        state,
                        isCompared ? pointMs : 0,
                        pending.objectCount(),
                        pending.sizeBytes(),
                        failed,
                        scan.map(ReplicationTarget.Scan::keyCount).orElse(0L),
                        target.rate(),
                        isCompared && pending.objectCount() == 0 ? "" : target.problem(),
                        atMs));
    }

    /** Returns one line for an operator. */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "%s -> %s/%s: %s; %s; %,d versions pending (%,d bytes), %,d failed%s",
                bucket,
                endpoint,
                targetBucket,
                switch (state) {
                    case NO_RULES -> "no rules";
                    case COMPARING -> "comparing, " + scannedKeys + " keys so far";
                    case RUNNING -> "running";
                    case PAUSED -> "paused";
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
