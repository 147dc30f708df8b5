package io.cyxcloud.server.migration;

import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.migration.core.Migration;
import io.cyxcloud.server.migration.core.MigrationProgress;
import io.cyxcloud.server.migration.core.MigrationTotals;
import io.cyxcloud.server.migration.core.RunMode;
import io.cyxcloud.server.s3client.http.RawS3Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the cluster's migrations in one console, one bucket at a time. It takes a lease on a
 * migration, renews it with each update of the progress, and takes over those whose console has
 * died. Thread-safe.
 */
public final class MigrationWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationWorker.class);
    private static final Duration IDLE_POLL = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final MigrationStore store;
    private final Supplier<RawS3Client> gateway;
    private final Consumer<MigrationTotals> onProgress;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    /**
     * Starts the worker.
     *
     * @param gateway opens a client of this cluster, with the root key
     * @param onProgress receives each increase of the totals
     */
    public MigrationWorker(
            MigrationStore store,
            Supplier<RawS3Client> gateway,
            Consumer<MigrationTotals> onProgress) {
        this.store = store;
        this.gateway = gateway;
        this.onProgress = onProgress;
        this.thread = Thread.ofVirtual().name("migration-worker").start(this::loop);
    }

    public MigrationStore store() {
        return store;
    }

    /** Opens a client of this cluster. The caller must close it. */
    public RawS3Client openTarget() {
        return gateway.get().sending(ReadThrough.HEADER, ReadThrough.LOCAL);
    }

    /** Makes the worker read the stored states now. */
    public void wake() {
        wakeUps.release();
    }

    private void loop() {
        while (!closed) {
            Duration delay = POLL;
            try {
                List<String> running = store.running();
                delay = running.isEmpty() ? IDLE_POLL : POLL;
                for (String bucket : running) {
                    if (!closed && claim(bucket)) {
                        delay = Duration.ZERO;
                    }
                }
            } catch (MetadataUnavailableException e) {
                LOG.debug("cannot read the migrations", e);
            } catch (RuntimeException e) {
                LOG.warn("cannot run the migrations; retrying", e);
            }
            await(delay);
        }
    }

    private void await(Duration timeout) {
        try {
            if (!closed && wakeUps.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                wakeUps.drainPermits();
            }
        } catch (InterruptedException e) {
            closed = true;
        }
    }

    /** Runs a migration if it is due, and returns whether it has ended. */
    private boolean claim(String bucket) {
        String lease = UUID.randomUUID().toString();
        long nowMs = System.currentTimeMillis();
        return store.update(
                        bucket,
                        found ->
                                found.filter(one -> one.isDue(nowMs))
                                        .map(one -> one.withProgress(lease, nowMs, one.progress())))
                .map(claimed -> new Run(bucket, claimed).supervise())
                .orElse(false);
    }

    /** One lease. The copy runs on its own thread, while the worker's thread renews the lease. */
    private final class Run {
        private final String bucket;
        private final Migration claimed;
        private final RunLedger ledger;
        private MigrationTotals reported;

        /** Changes the state when the copy has ended; null until then. */
        private volatile @Nullable UnaryOperator<Migration> outcome;

        Run(String bucket, Migration claimed) {
            this.bucket = bucket;
            this.claimed = claimed;
            this.reported = claimed.progress().totals();
            this.ledger = new RunLedger(bucket, claimed.progress(), _ -> {}, _ -> {});
            ledger.limitRate(claimed.bytesPerSecondMax());
        }

        boolean supervise() {
            UnaryOperator<Migration> ending;
            try (ExecutorService copier = Executors.newVirtualThreadPerTaskExecutor()) {
                try {
                    copier.execute(this::copy);
                    do {
                        await(POLL);
                    } while (!closed && outcome == null && renew());
                    ending = Objects.requireNonNullElse(outcome, UnaryOperator.identity());
                } finally {
                    copier.shutdownNow();
                }
            }
            if (!ledger.uploads().isEmpty()) {
                try (RawS3Client target = openTarget()) {
                    BucketMigration.abortUploads(target, bucket, ledger);
                } catch (IOException e) {
                    LOG.warn(
                            "cannot abort the migration's uploads to {}: {}",
                            bucket,
                            e.getMessage());
                }
            }
            return save("", ending).filter(saved -> saved.state().hasEnded()).isPresent();
        }

        private boolean renew() {
            boolean advanced = !ledger.progress().totals().equals(reported);
            Optional<Migration> saved =
                    save(
                            claimed.lease(),
                            one -> advanced ? one.withState(JobState.RUNNING, "") : one);
            saved.ifPresent(one -> ledger.limitRate(one.bytesPerSecondMax()));
            return saved.filter(one -> one.state() == JobState.RUNNING).isPresent();
        }

        /**
         * Stores the progress if this run has the lease. An operator's change of the state wins.
         */
        private Optional<Migration> save(String nextLease, UnaryOperator<Migration> ifRunning) {
            MigrationProgress progress = ledger.progress();
            if (claimed.mode() == RunMode.COPY) {
                onProgress.accept(progress.totals().minus(reported));
            }
            reported = progress.totals();
            return store.update(
                    bucket,
                    found ->
                            found.filter(one -> one.lease().equals(claimed.lease()))
                                    .map(one ->
                                            one.state() == JobState.RUNNING
                                                    ? ifRunning.apply(one)
                                                    : one)
                                    .map(one ->
                                            one.withProgress(
                                                    nextLease,
                                                    System.currentTimeMillis(),
                                                    progress)));
        }

        private void copy() {
            JobState state = JobState.FAILED;
            String message = "internal error; see the console's log";
            try (RawS3Client source = store.decrypt(bucket, claimed.encryptedSource()).open();
                    RawS3Client target = openTarget()) {
                if (claimed.readThrough()) {
                    var _ = target.sending(ReadThrough.HEADER, ReadThrough.BACKFILL);
                }
                ledger.skip(store.claims(bucket));
                ledger.readThrough(claimed.readThrough());
                new BucketMigration(
                                source,
                                bucket,
                                target,
                                bucket,
                                claimed.mode(),
                                claimed.deletes(),
                                ledger)
                        .run();
                state = JobState.FINISHED;
                message = "";
            } catch (IOException e) {
                state = Retries.isTransient(e) ? JobState.RUNNING : JobState.FAILED;
                message = (state.hasEnded() ? "" : "retrying: ") + e.getMessage();
            } catch (MetadataUnavailableException e) {
                state = JobState.RUNNING;
                message = "retrying: " + e.getMessage();
            } catch (IngestException e) {
                message =
                        "cannot decrypt the source's credentials (%s); start it again"
                                .formatted(e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("the migration of {} failed", bucket, e);
            } finally {
                end(state, message);
            }
        }

        private void end(JobState state, String message) {
            outcome = one -> one.withState(state, message);
            wake();
        }
    }

    /** Stops the copy in progress, and releases its lease. */
    @Override
    public void close() {
        closed = true;
        wake();
        try {
            if (!thread.join(STOP_TIMEOUT)) {
                thread.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
