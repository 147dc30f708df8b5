package io.cyxcloud.server.snapshot;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.background.core.JobState;
import java.util.List;
import java.util.UUID;

/**
 * The stored state of the latest restore of one of a bucket's snapshots.
 *
 * @param rate the limit in changed keys per second; 0 for none
 * @param lease identifies the console that works on it; empty if there is none
 * @param updatedMs when that console last saved it, Unix ms
 */
public record SnapshotRestore(
        Plan plan, JobState state, int rate, String lease, long updatedMs, Reached reached) {
    static final String RUNNING = "restore:running";

    /** Two consoles at once only waste work, because each change is conditional. */
    private static final long LEASE_MS = 15_000;

    /** What to restore, on whose behalf, and the log time of the request in Unix ms. */
    public record Plan(
            String snapshot,
            UUID snapshotId,
            String prefix,
            RequestOrigin origin,
            long startedMs) {}

    /**
     * The progress. A crash loses the counts of the last few seconds.
     *
     * @param after the last finished key
     * @param problems the first skipped keys with their reasons, and the cause of a failure
     */
    public record Reached(
            String after, long scanned, long changed, long skipped, List<String> problems) {
        public static final Reached START = new Reached("", 0, 0, 0, List.of());
    }

    public static SettingStore<SnapshotRestore> store(Metadata metadata) {
        return new SettingStore<>(
                metadata,
                BucketSetting.SNAPSHOT_RESTORE,
                SnapshotRestore.class,
                one -> one.state() == JobState.RUNNING ? List.of(RUNNING) : List.of());
    }

    /** Returns whether an unfinished restore reads a snapshot. */
    public static boolean needs(Metadata metadata, String bucket, BucketId snapshot) {
        return store(metadata)
                .read(bucket)
                .filter(one ->
                        !one.state().hasEnded() && one.plan().snapshotId().equals(snapshot.value()))
                .isPresent();
    }

    boolean isFreeFor(String holder, long nowMs) {
        return state == JobState.RUNNING
                && (lease.isEmpty()
                        || lease.equals(holder)
                        || Math.abs(nowMs - updatedMs) > LEASE_MS);
    }

    public SnapshotRestore withControls(JobState next, int newRate) {
        return new SnapshotRestore(plan, next, newRate, lease, updatedMs, reached);
    }

    /** An operator's change of the state wins over the outcome. */
    SnapshotRestore withProgress(String holder, JobState outcome, Reached now) {
        return new SnapshotRestore(
                plan,
                state == JobState.RUNNING ? outcome : state,
                rate,
                holder,
                System.currentTimeMillis(),
                now);
    }
}
