package io.cyxcloud.server.snapshot;

import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.background.core.JobState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Continues a restore for a few seconds from its stored position, and stores the new one. For one
 * call.
 */
final class RestoreSlice implements PointInTimeRestore.Progress {
    private static final long LENGTH_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int PROBLEMS_MAX = 20;

    private final SnapshotRestore job;
    private final List<String> problems;
    private String after;
    private long scanned;
    private long scannedInPage;
    private long changed;
    private long skipped;

    private RestoreSlice(SnapshotRestore job) {
        this.job = job;
        this.problems = new ArrayList<>(job.reached().problems());
        this.after = job.reached().after();
    }

    /** Runs a slice unless another console has the lease, and returns whether it did. */
    static boolean run(Metadata metadata, BucketRow bucket, String holder) {
        SettingStore<SnapshotRestore> store = SnapshotRestore.store(metadata);
        Optional<SnapshotRestore> leased =
                store.read(bucket.name())
                        .filter(one ->
                                one.state() == JobState.RUNNING && one.lease().equals(holder))
                        .or(() ->
                                store.update(
                                        bucket.name(),
                                        found ->
                                                found.filter(one ->
                                                                one.isFreeFor(
                                                                        holder,
                                                                        System.currentTimeMillis()))
                                                        .map(one ->
                                                                one.withProgress(
                                                                        holder,
                                                                        JobState.RUNNING,
                                                                        one.reached()))));
        if (leased.isEmpty()) {
            return false;
        }
        RestoreSlice slice = new RestoreSlice(leased.get());
        JobState outcome = slice.restore(metadata, bucket);
        var _ =
                store.update(
                        bucket.name(),
                        found ->
                                found.filter(one -> one.lease().equals(holder))
                                        .map(one ->
                                                one.withProgress(
                                                        holder, outcome, slice.reached())));
        return true;
    }

    private JobState restore(Metadata metadata, BucketRow bucket) {
        SnapshotRestore.Plan plan = job.plan();
        PointInTimeRestore restore =
                new PointInTimeRestore(
                                metadata,
                                bucket,
                                plan.prefix(),
                                new BucketId(plan.snapshotId()),
                                UUID::randomUUID)
                        .requestedBy(plan.origin());
        int changesMax =
                job.rate() == 0 ? ListQuery.KEYS_MAX : Math.min(job.rate(), ListQuery.KEYS_MAX);
        long startNs = System.nanoTime();
        try {
            while (System.nanoTime() - startNs < LENGTH_NS) {
                String last = restore.runPage(after, changesMax, plan.startedMs(), this);
                scanned += scannedInPage;
                if (last == null) {
                    after = "";
                    return JobState.FINISHED;
                }
                after = last;
                if (job.rate() > 0) {
                    TimeUnit.NANOSECONDS.sleep(
                            startNs
                                    + TimeUnit.SECONDS.toNanos(changed) / job.rate()
                                    - System.nanoTime());
                }
            }
        } catch (NoSuchBucketException e) {
            problems.add("the snapshot was deleted");
            return JobState.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return JobState.RUNNING;
    }

    private SnapshotRestore.Reached reached() {
        SnapshotRestore.Reached before = job.reached();
        return new SnapshotRestore.Reached(
                after,
                before.scanned() + scanned,
                before.changed() + changed,
                before.skipped() + skipped,
                List.copyOf(problems));
    }

    @Override
    public void step(PointInTimeRestore.Step step) {
        if (step.outcome() == PointInTimeRestore.Outcome.MADE) {
            changed++;
            return;
        }
        skipped++;
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(step.change().key() + ": " + step.detail());
        }
    }

    @Override
    public void keysScanned(long keyCount) {
        scannedInPage = keyCount;
    }
}
