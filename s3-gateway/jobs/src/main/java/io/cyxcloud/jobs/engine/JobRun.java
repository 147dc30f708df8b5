package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.job.JobLease;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One epoch of a job in its worker. One thread runs the steps, and another saves the cursor, which
 * renews the lease. Thread-safe.
 *
 * <p>The work calls {@link #requireLease} before each write. That passes only within half a lease
 * of a save, and a save needs the current epoch. So a former owner starts no write, however long it
 * was paused. A write that it had already begun may still arrive.
 */
public final class JobRun {
    static final Duration RENEWAL = Duration.ofSeconds(3);

    /** A job that has work, and is not saved for this long, goes to another worker. */
    public static final Duration LEASE = RENEWAL.multipliedBy(4);

    /** How long after a save a run may begin a write. A save detects a pause or cancellation. */
    public static final Duration WRITE_WINDOW = LEASE.dividedBy(2);

    private static final Logger LOG = LoggerFactory.getLogger(JobRun.class);

    /** For a continuous job whose failure needs an operator. */
    private static final Duration SLOW_RETRY = Duration.ofMinutes(1);

    private static final Duration READER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READER_POLL = Duration.ofMillis(100);
    private static final int OUTPUT_CHARS_MAX = 128 << 10;
    static final int PROBLEM_CHARS_MAX = 1_500;

    private final JobStore store;
    private final JobRow claimed;
    private final JobType type;
    private final LongSupplier nanoTime;
    private final RateLimit limit;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread keeper;
    private volatile JobRow saved;
    private volatile long savedNs;
    private volatile long rate;
    private volatile @Nullable JobWork work;
    private volatile JobState outcome = JobState.RUNNING;
    private volatile String problem;
    private volatile long retryNs;
    private volatile boolean isReplaced;

    /** The lines from the saved {@link JobProgress#firstLine} on. Guarded by this. */
    private final List<String> lines;

    private boolean hasReader = true; // confined to the thread of the steps

    /** Starts the threads. The time is from just before the claim. */
    JobRun(JobStore store, JobRow claimed, JobType type, LongSupplier nanoTime, long claimNs) {
        this.store = store;
        this.claimed = claimed;
        this.type = type;
        this.nanoTime = nanoTime;
        this.saved = claimed;
        this.savedNs = claimNs;
        this.retryNs = claimNs;
        this.rate = claimed.rate();
        this.problem = claimed.progress().problem();
        this.lines = new ArrayList<>(claimed.progress().lines());
        this.limit = new RateLimit(() -> rate, this::requireLease);
        this.keeper = Thread.ofVirtual().name("lease of " + claimed.id()).start(this::keep);
    }

    /**
     * Returns the worker that is known to run a job at a time in Unix ms, or an empty text. A dead
     * one stays in the row until another takes over.
     */
    public static String worker(JobRow job, long nowMs) {
        boolean isSilent = nowMs - job.lease().renewedMs() > LEASE.toMillis();
        return isSilent || job.state().hasEnded() ? "" : job.lease().owner();
    }

    /** Returns the job as it was when this run began. */
    public JobRow job() {
        return claimed;
    }

    public <T> T parameters(Class<T> form) {
        return Json.parse(claimed.spec().parameters(), form);
    }

    /** Returns the job's bucket, or throws {@link NoSuchBucketException}. */
    public BucketRow bucket() {
        return store.metadata()
                .bucket(claimed.spec().bucketName())
                .filter(row -> row.bucket().equals(claimed.spec().bucket()))
                .orElseThrow(() -> new NoSuchBucketException("the bucket was deleted"));
    }

    /** Returns a client whose commands need the lease. */
    public Metadata metadata() {
        return store.metadata().fencedBy(this::requireLease);
    }

    /** Returns the job's rate limit, which also checks the lease after each wait. */
    public RateLimit limit() {
        return limit;
    }

    /**
     * Returns only if this run may write now. It may block, and otherwise throws {@link
     * MetadataUnavailableException}.
     */
    public void requireLease() {
        while (needsRenewal()) {
            synchronized (this) {
                if (needsRenewal()) {
                    save(false);
                }
            }
        }
        if (isStopped()) {
            throw new MetadataUnavailableException("this worker no longer runs " + claimed.id());
        }
    }

    private boolean needsRenewal() {
        return !isStopped() && nanoTime.getAsLong() - savedNs > WRITE_WINDOW.toNanos();
    }

    /**
     * Adds a line to the output. A full buffer blocks for up to 30 s. If the caller does not read
     * it by then, the job goes on without output.
     */
    public void print(String line) throws InterruptedException {
        if (hasReader && isOutputFull()) {
            save(false);
            long startNs = nanoTime.getAsLong();
            while (hasReader && isOutputFull()) {
                Thread.sleep(READER_POLL);
                if (store.metadata().job(claimed.id()).filter(saved::equals).isEmpty()) {
                    save(false);
                }
                hasReader = nanoTime.getAsLong() - startNs < READER_TIMEOUT.toNanos();
            }
        }
        if (hasReader) {
            synchronized (this) {
                lines.add(line);
            }
        }
    }

    private synchronized boolean isOutputFull() {
        return lines.stream().mapToInt(String::length).sum() >= OUTPUT_CHARS_MAX;
    }

    /** Applies the stored rate, or stops if the job is null or no longer runs in this epoch. */
    void follow(@Nullable JobRow stored) {
        if (stored != null && stored.state() == JobState.RUNNING && isOwn(stored)) {
            rate = stored.rate();
        } else {
            isReplaced = stored != null && stored.lease().epoch() > claimed.lease().epoch();
            stopped.countDown();
        }
    }

    /**
     * Returns whether this run counts as load for a job. A bucket's shares spread by themselves.
     */
    boolean competesWith(JobSpec other) {
        return claimed.spec().kind() == other.kind()
                && (!other.isShare() || claimed.spec().bucket().equals(other.bucket()))
                && keeper.isAlive();
    }

    /** Returns whether the worker may run the job again. After a failure, the others try first. */
    boolean isOver(@Nullable JobRow stored) {
        return !keeper.isAlive()
                && (stored == null
                        || !stored.spec().equals(claimed.spec())
                        || nanoTime.getAsLong() - retryNs >= 0);
    }

    void join(Duration timeout) throws InterruptedException {
        var _ = keeper.join(timeout);
    }

    private boolean isBuiltIn() {
        return claimed.spec().kind().isBuiltIn();
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Returns whether a stored job is in the epoch of this run. */
    public boolean isOwn(JobRow stored) {
        return stored.lease().epoch() == claimed.lease().epoch()
                && stored.lease().owner().equals(claimed.lease().owner());
    }

    private void keep() {
        Thread steps = Thread.ofVirtual().name(claimed.id()).start(this::runSteps);
        try {
            while (!stopped.await(RENEWAL.toMillis(), TimeUnit.MILLISECONDS)) {
                renew();
            }
            steps.interrupt();
            steps.join();
            Optional.ofNullable(work).ifPresent(JobWork::close);
            save(true);
            // A built-in job is left whenever it becomes idle.
            LOG.atLevel(
                            isReplaced || (problem.isEmpty() && !isBuiltIn())
                                    ? Level.INFO
                                    : Level.DEBUG)
                    .log("left the job {} in epoch {}", claimed.id(), claimed.lease().epoch());
        } catch (InterruptedException | RuntimeException e) {
            LOG.warn("cannot release the job {}; it resumes later: {}", claimed.id(), e.toString());
        }
    }

    private synchronized void renew() {
        try {
            if (!isStopped() && !progress().cursor().equals(saved.progress().cursor())) {
                problem = ""; // The job advances again, although its step may take long.
            }
            if (!progress().equals(saved.progress()) || type.hasWork().test(saved)) {
                save(false);
            }
        } catch (RuntimeException e) {
            LOG.debug("cannot renew the lease of {}", claimed.id(), e);
        }
    }

    private void runSteps() {
        try {
            JobWork opened = type.opener().open(this);
            work = opened;
            while (!isStopped()) {
                Optional<Duration> delay = opened.step();
                problem = "";
                if (delay.isEmpty()) {
                    // A step that was cut short proves nothing.
                    outcome = isStopped() || isBuiltIn() ? JobState.RUNNING : JobState.FINISHED;
                    return;
                }
                Thread.sleep(delay.get());
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            if (!isStopped()) {
                fail(e);
            }
        } finally {
            stopped.countDown();
        }
    }

    private synchronized void fail(Throwable cause) {
        stopped.countDown();
        boolean isTransient =
                switch (cause) {
                    case IOException _,
                            MetadataUnavailableException _,
                            LogUnavailableException _,
                            KafkaException _ ->
                            true;
                    case S3Exception e -> e.error().status() >= 500;
                    default -> false;
                };
        boolean retries = isTransient || claimed.spec().kind().isContinuous();
        String text =
                (retries ? "retrying: " : "")
                        + Objects.toString(cause.getMessage(), cause.toString());
        text = text.substring(0, Math.min(text.length(), PROBLEM_CHARS_MAX));
        if (!text.equals(problem)) {
            LOG.atWarn()
                    .setCause(isTransient || cause instanceof OperatorException ? null : cause)
                    .log("job {}: {}", claimed.id(), text);
        }
        problem = text;
        outcome = retries ? JobState.RUNNING : JobState.FAILED;
        retryNs = nanoTime.getAsLong() + (isTransient ? RENEWAL : SLOW_RETRY).toNanos();
    }

    private synchronized JobProgress progress() {
        JobProgress before = saved.progress();
        Optional<JobWork.Cursor> at = Optional.ofNullable(work).map(JobWork::cursor);
        return new JobProgress(
                at.map(Json::text).orElse(before.cursor()),
                at.map(JobWork.Cursor::count).orElse(before.count()),
                at.map(JobWork.Cursor::summary).orElse(before.summary()),
                problem,
                before.firstLine(),
                lines);
    }

    /** Stores the progress if this is the job's epoch, and otherwise stops the run. */
    private synchronized void save(boolean isLast) {
        long startNs = nanoTime.getAsLong();
        JobProgress progress = progress();
        JobRow stored =
                store.update(claimed.id(), job -> changed(job, progress, isLast)).orElse(null);
        follow(stored);
        if (stored != null && isOwn(stored)) {
            lines.clear();
            lines.addAll(stored.progress().lines());
            saved = stored;
            savedNs = startNs;
        }
    }

    private JobRow changed(JobRow job, JobProgress progress, boolean isLast) {
        JobLease lease = job.lease();
        if (!isOwn(job)) {
            // A job that was started anew waits for the end of this run.
            return isLast && lease.owner().equals(claimed.lease().owner())
                    ? job.withLease(lease.released())
                    : job;
        }
        // A renewal must change the row, or it would not be written.
        long nowMs = Math.max(System.currentTimeMillis(), lease.renewedMs() + 1);
        JobRow next =
                job.withLease(new JobLease(isLast ? "" : lease.owner(), lease.epoch(), nowMs))
                        .withProgress(progress.fromLine(job.progress().firstLine()));
        // A cancellation wins over the outcome.
        return isLast && outcome.hasEnded() && !job.state().hasEnded()
                ? next.withState(outcome)
                : next;
    }
}
