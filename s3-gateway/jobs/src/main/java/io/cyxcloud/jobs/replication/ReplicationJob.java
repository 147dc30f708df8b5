package io.cyxcloud.jobs.replication;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobType;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.jobs.replication.ReplicationTarget.Scan;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.Unreplicated;
import io.cyxcloud.runtime.config.ResourceBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a bucket's replication. Two jobs must never send the same key, so it has three phases:
 *
 * <ol>
 *   <li>It waits until the {@link ShareJob}s of earlier runs are gone.
 *   <li>It replicates the whole bucket, until that is busy.
 *   <li>It leaves all keys to shares, and saves the cursor of the slowest. When they have caught
 *       up, it ends them by starting a new run.
 * </ol>
 */
public final class ReplicationJob implements JobWork {
    static final Duration DRAIN_POLL = Duration.ofMillis(100);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The client of this cluster has the root key, and stays open. A run closes the other. */
    public record Clients(RawS3Client own, RawS3Client remote) {}

    /** Opens the clients for a bucket's job. */
    public interface Connector {
        Clients connect(JobRow job) throws IOException, InterruptedException;
    }

    /**
     * What the runs in one process have in common.
     *
     * @param pageVersions the page of a comparison, and the queue that makes a bucket busy
     * @param slots bound the keys in flight, however many of a bucket's shares run here
     * @param throttle the fraction of its speed that requests leave to background work
     */
    record Worker(
            Connector connector,
            int pageVersions,
            LoadingCache<BucketId, Semaphore> slots,
            DoubleSupplier throttle) {
        /** Yielding delays the recovery point, and must end long before writers are slowed. */
        private static final long YIELD_MS_MAX = 10_000;

        /** Leaves a quarter of the keys in flight. */
        private static final int SLOTS_PER_KEY_MAX = 4;

        /** Returns the slots that each key takes, given queued versions and the log time. */
        int slotsPerKey(List<Unreplicated> due, long nowMs) {
            return due.stream().anyMatch(one -> nowMs - one.sinceMs() > YIELD_MS_MAX)
                    ? 1
                    : Math.clamp(Math.round(1 / throttle.getAsDouble()), 1, SLOTS_PER_KEY_MAX);
        }
    }

    private final JobRun run;
    private final JobStore store;
    private final BucketReplication whole;
    private boolean awaitsOldShares = true;
    private List<Share> shares = List.of();
    private volatile @Nullable Scan merged;

    private ReplicationJob(JobRun run, Worker worker) throws IOException, InterruptedException {
        this.run = run;
        this.store = new JobStore(run.metadata());
        this.whole = new BucketReplication(run, worker, run.job(), Share.WHOLE, run::requireLease);
    }

    /** Returns a type that has state, so a worker must keep it. */
    public static JobType type(Metadata metadata, DoubleSupplier throttle, Connector connector) {
        return type(metadata, throttle, connector, ListQuery.KEYS_MAX);
    }

    static JobType type(
            Metadata metadata, DoubleSupplier throttle, Connector connector, int pageVersions) {
        int keysMax = KeysInFlight.KEYS_MAX * ResourceBudget.ofProcess().scale();
        var worker =
                new Worker(
                        connector,
                        pageVersions,
                        Caffeine.newBuilder().weakValues().build(_ -> new Semaphore(keysMax, true)),
                        throttle);
        return JobType.continuous(
                job ->
                        job.spec().isShare()
                                || ReplicationProgress.needsWorker(metadata, job)
                                || hasShares(metadata, job),
                run ->
                        run.job().spec().isShare()
                                ? new ShareJob(run, worker)
                                : new ReplicationJob(run, worker));
    }

    private static boolean hasShares(Metadata metadata, JobRow job) {
        return new JobStore(metadata).shares(job).findAny().isPresent();
    }

    /** An outage must not end the run, because that would interrupt the shares' copies. */
    @Override
    public Optional<Duration> step() {
        try {
            return advance();
        } catch (MetadataUnavailableException _) {
            return Optional.of(POLL);
        }
    }

    private Optional<Duration> advance() {
        awaitsOldShares = awaitsOldShares && hasShares(store.metadata(), run.job());
        if (awaitsOldShares) {
            return Optional.of(POLL);
        }
        if (shares.isEmpty()) {
            if (!run.limit().isUnlimited() || !whole.isWorthDividing()) {
                return whole.step();
            }
            if (whole.hasKeysInFlight()) {
                return Optional.of(DRAIN_POLL);
            }
            shares = Share.divide(run.job(), store.metadata().objectPartitions());
        }
        store.metadata().job(run.job().id()).filter(run::isOwn).ifPresent(this::supervise);
        return Optional.of(POLL);
    }

    private void supervise(JobRow job) {
        ReplicationProgress progress = ReplicationProgress.read(store.metadata(), job);
        boolean isBusy =
                progress.state() == ReplicationProgress.State.COMPARING
                        || (progress.hasWork()
                                && progress.pendingVersions() > progress.failedVersions());
        if (!isBusy || !shares.getFirst().isWantedBy(job)) {
            var _ = store.update(job.id(), now -> run.isOwn(now) ? now.replacing(now) : now);
            return;
        }
        List<Scan> scans = new ArrayList<>();
        for (Share share : shares) {
            JobRow fresh = share.job(job.spec(), cursor());
            // A late command of an earlier run may have left a job, which removes itself.
            JobRow stored =
                    store.compute(fresh.id(), found -> Optional.of(found.orElse(fresh)))
                            .filter(one -> one.spec().equals(fresh.spec()))
                            .orElse(fresh);
            String problem = stored.progress().problem();
            Scan scan = Scan.of(stored);
            scans.add(problem.isEmpty() ? scan : scan.with(problem, scan.trouble()));
        }
        boolean isFailing = scans.stream().anyMatch(scan -> !scan.summary().isEmpty());
        Trouble trouble =
                cursor().trouble()
                        .next(
                                isFailing || progress.failedVersions() > 0,
                                progress.exceptionCount(),
                                progress.atMs());
        store.metadata()
                .setting(job.spec().bucketName(), BucketSetting.REPLICATION)
                .ifPresent(rules -> merged = Scan.merge(scans, rules, trouble));
    }

    @Override
    public Scan cursor() {
        Scan ofShares = merged;
        return ofShares == null ? whole.cursor() : ofShares;
    }

    @Override
    public void close() {
        whole.close();
    }
}
