package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobLease;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs jobs in one worker. It takes the running jobs that have no owner, and those that had work
 * but were not saved for a whole {@link JobRun#LEASE}. It measures that time itself, so the
 * workers' clocks need not agree. It also creates the built-in jobs, which have an owner only while
 * they have work.
 *
 * <p>One thread polls. Any thread may close the engine after that.
 */
public final class JobEngine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobEngine.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    /** With more jobs, polls are less frequent, so that their load is bounded. */
    private static final int JOBS_PER_POLL = 500;

    /** The kinds that copy data, and of which one worker may run any number. */
    private static final Set<JobKind> SPREAD =
            Set.of(JobKind.PACKING, JobKind.TRANSITIONS, JobKind.REPLICATION);

    /** Since when a job of another worker has had a revision, and whether it had work then. */
    private record Sighting(CommandId revision, long sinceNs, boolean hadWork) {}

    private final Metadata metadata;
    private final String owner;
    private final Function<JobKind, JobType> types;
    private final LongSupplier nanoTime;
    private final Map<String, JobRun> runs = new ConcurrentHashMap<>();
    private final Map<String, Sighting> sightings = new HashMap<>();

    /** For how many polls in a row each free job has been left to other workers. */
    private final Map<String, Integer> deferrals = new HashMap<>();

    private JobStore store;

    /**
     * Creates an engine, which starts nothing before {@link #poll}.
     *
     * @param name names the worker for people; it need not be unique
     * @param nanoTime the monotonic clock of leases and retries
     */
    public JobEngine(
            Metadata metadata,
            String name,
            Function<JobKind, JobType> types,
            LongSupplier nanoTime) {
        this.metadata = metadata;
        this.store = new JobStore(metadata);
        this.owner = name + "#" + UUID.randomUUID().toString().substring(0, 8);
        this.types = types;
        this.nanoTime = nanoTime;
    }

    /**
     * Starts and stops runs as the stored jobs require, and returns the time until the next call.
     * Fails as {@link Metadata} does.
     */
    public Duration poll() {
        Metadata pinned = metadata.pinned();
        if (!store.metadata().equals(pinned)) {
            // After a recovery, jobs resume from the cursors that the recovered log has.
            runs.values().forEach(run -> run.follow(null));
            store = new JobStore(pinned);
        }
        Map<String, JobRow> running =
                store.list("", "", true).collect(Collectors.toMap(JobRow::id, job -> job));
        runs.forEach((id, run) -> run.follow(running.get(id)));
        runs.entrySet().removeIf(run -> run.getValue().isOver(running.get(run.getKey())));
        sightings.keySet().retainAll(running.keySet());
        deferrals.keySet().retainAll(running.keySet());
        // The job that has waited longest goes first, so a failing one starves no other.
        running.values().stream()
                .filter(job -> !runs.containsKey(job.id()))
                .sorted(Comparator.comparingLong(job -> job.lease().renewedMs()))
                .forEach(this::consider);
        Stream.of(JobKind.values())
                .filter(kind -> kind.isBuiltIn() && !running.containsKey(kind.id("")))
                .forEach(this::create);
        return POLL.multipliedBy(1 + running.size() / JOBS_PER_POLL);
    }

    private void create(JobKind kind) {
        JobRow job = BuiltInJob.row(kind, kind.id(""), System.currentTimeMillis());
        var _ = store.compute(job.id(), found -> Optional.of(found.orElse(job)));
    }

    private void consider(JobRow job) {
        JobKind kind = job.spec().kind();
        JobType type = types.apply(kind);
        int pollCount = Objects.requireNonNullElse(deferrals.remove(job.id()), 0);
        try {
            if (!isFree(job, type)) {
                return;
            }
            long runCount =
                    runs.values().stream().filter(run -> run.competesWith(job.spec())).count();
            // Waiting one poll per doubling of its load lets less busy workers go first.
            if (SPREAD.contains(kind) && runCount >= 1L << pollCount) {
                deferrals.put(job.id(), pollCount + 1);
            } else if (runCount < type.runsMax()) {
                claim(job, type);
            }
        } catch (MetadataUnavailableException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.warn("cannot take the job {}", job.id(), e);
        }
    }

    private boolean isFree(JobRow job, JobType type) {
        if (job.lease().owner().isEmpty() || job.lease().owner().equals(owner)) {
            return !job.spec().kind().isBuiltIn() || type.hasWork().test(job);
        }
        long nowNs = nanoTime.getAsLong();
        Sighting seen = sightings.get(job.id());
        boolean isUnchanged = seen != null && seen.revision().equals(job.revision());
        if (seen != null
                && isUnchanged
                && nowNs - seen.sinceNs()
                        < (seen.hadWork() ? JobRun.LEASE : JobRun.RENEWAL).toNanos()) {
            return false;
        }
        boolean hasWork = type.hasWork().test(job);
        if (seen != null && isUnchanged && seen.hadWork() && hasWork) {
            return true;
        }
        sightings.put(job.id(), new Sighting(job.revision(), nowNs, hasWork));
        return false;
    }

    private void claim(JobRow seen, JobType type) {
        long startNs = nanoTime.getAsLong();
        JobLease lease = seen.lease().next(owner);
        store.update(seen.id(), job -> job.equals(seen) ? job.withLease(lease) : job)
                .filter(job -> job.state() == JobState.RUNNING && job.lease().equals(lease))
                .ifPresent(
                        job -> runs.put(job.id(), new JobRun(store, job, type, nanoTime, startNs)));
    }

    /** Stops all runs, and waits briefly until they have released their leases. */
    @Override
    public void close() {
        runs.values().forEach(run -> run.follow(null));
        long endNs = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            for (JobRun run : runs.values()) {
                run.join(Duration.ofNanos(endNs - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
