package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.row.BucketRow;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Runs a built-in job in one worker, as a series of passes. Each worker asks once per period
 * whether there is work. The one that takes the job makes a pass each period, and releases the job
 * when nothing is left. Thread-safe.
 *
 * <p>After a pass the job <i>rests</i>: its lease is neither renewed nor taken over. If the pass
 * achieved nothing, the rest spans several passes. So work that cannot be done, such as an
 * unreadable pack, costs about one save a minute and delays no other work.
 */
public final class BuiltInJob {
    private static final Duration FUTILE_REST = Duration.ofMinutes(1);
    private static final Duration PROBE_RETRY = Duration.ofSeconds(15);
    private static final int BACKOFF_FACTOR_MAX = 16;

    /** The work of one kind. Both methods take the latest {@link Outcome#doneMs}, or 0. */
    public interface Task {
        /** Returns cheaply whether a pass may find work. Any thread may call it. */
        boolean hasWork(Metadata metadata, long doneMs);

        /** Makes a pass, and logs its failures itself. Calls do not overlap. */
        Outcome run(Metadata fenced, long doneMs) throws IOException, InterruptedException;
    }

    /**
     * The result of a pass.
     *
     * @param count the number of items that it finished
     * @param doneMs all that was due up to this time is done, Unix ms; 0 if the task needs no time
     * @param backsOff whether it wrote data in vain, which must not repeat at the full rate
     * @param failure why it left work undone; otherwise empty
     */
    public record Outcome(long count, long doneMs, boolean backsOff, String failure) {
        public Outcome {
            failure = failure.substring(0, Math.min(failure.length(), JobRun.PROBLEM_CHARS_MAX));
        }
    }

    /** The total of the passes' outcomes, and the latest rest and failure. Times are Unix ms. */
    public record Position(long count, long doneMs, long restStartMs, long restMs, String failure)
            implements JobWork.Cursor {
        public static Position of(JobRow job) {
            return JobStore.cursor(job, Position.class).orElse(new Position(0, 0, 0, 0, ""));
        }

        /** A start far in the future came from a wrong clock, and must not prevent a takeover. */
        public boolean isResting(long nowMs) {
            return Math.abs(nowMs - restStartMs) < restMs;
        }

        Position after(Outcome pass, long nowMs, long pauseMs) {
            if (pass.count() > 0) {
                return new Position(
                        count + pass.count(), pass.doneMs(), nowMs, pauseMs, pass.failure());
            }
            if (!isResting(nowMs + pauseMs)) {
                long futileMs = Math.max(pauseMs, FUTILE_REST.toMillis());
                return new Position(count, pass.doneMs(), nowMs, futileMs, pass.failure());
            }
            // The text of one failure may differ in each pass, and must not cause a save each time.
            String shown = failure.isEmpty() || pass.failure().isEmpty() ? pass.failure() : failure;
            return new Position(count, pass.doneMs(), restStartMs, restMs, shown);
        }

        Position withoutFailure() {
            return new Position(count, doneMs, restStartMs, restMs, "");
        }

        @Override
        public String summary() {
            return failure.isEmpty() ? "" : "retrying: " + failure;
        }
    }

    private record Probe(boolean isAnswered, boolean hasWork, long atMs, Duration validFor) {}

    private final Task task;
    private final Duration period;
    private final Metadata metadata;
    private final InstantSource clock;
    private volatile Probe latest = new Probe(false, false, 0, Duration.ZERO);

    private BuiltInJob(Task task, Duration period, Metadata metadata, InstantSource clock) {
        this.task = task;
        this.period = period;
        this.metadata = metadata;
        this.clock = clock;
    }

    /** Returns a type that has state, so a worker must keep it. */
    public static JobType type(Task task, Duration period, Metadata metadata, InstantSource clock) {
        return type(_ -> task, period, metadata, clock);
    }

    /** Returns such a type for a kind that has several jobs, given their tasks by job id. */
    public static JobType type(
            Function<String, Task> tasks, Duration period, Metadata metadata, InstantSource clock) {
        Map<String, BuiltInJob> known = new ConcurrentHashMap<>();
        Function<JobRow, BuiltInJob> jobs =
                job ->
                        known.computeIfAbsent(
                                job.id(),
                                id -> new BuiltInJob(tasks.apply(id), period, metadata, clock));
        return JobType.continuous(
                job -> jobs.apply(job).hasWork(job), run -> jobs.apply(run.job()).new Passes(run));
    }

    /** Returns a new job of a built-in kind. It names no bucket. */
    public static JobRow row(JobKind kind, String id, long nowMs) {
        String description =
                switch (kind) {
                    case PACKING -> "Pack small objects";
                    case TRANSITIONS -> "Apply lifecycle transitions";
                    case INVENTORY -> "Write inventory reports";
                    case MIGRATION, REPLICATION, SCHEDULE, RESTORE, REWRAP, NOTIFICATION ->
                            throw new IllegalArgumentException(kind + " is not built in");
                };
        return JobRow.of(
                new JobSpec(
                        id,
                        kind,
                        BucketRow.SYSTEM.name(),
                        BucketRow.SYSTEM.bucket(),
                        description,
                        "cyxcloud",
                        "the cluster",
                        nowMs,
                        "{}",
                        false));
    }

    /** Returns whether a job is not known to need a worker at a time in Unix ms. */
    public static boolean isIdle(JobRow job, long nowMs) {
        return job.lease().owner().isEmpty() || Position.of(job).isResting(nowMs);
    }

    private boolean hasWork(JobRow job) {
        long nowMs = clock.millis();
        Position at = Position.of(job);
        if (!job.lease().owner().isEmpty() && at.isResting(nowMs)) {
            return false;
        }
        Probe known = latest;
        Probe found =
                Math.abs(nowMs - known.atMs()) < known.validFor().toMillis() ? known : probe(at);
        // Only an owner can clear the failure that an earlier one has left.
        return found.hasWork() || (found.isAnswered() && !at.failure().isEmpty());
    }

    /** A partition that is not served must not hold up the engine's other jobs at every poll. */
    private Probe probe(Position at) {
        Probe found;
        try {
            found = new Probe(true, task.hasWork(metadata, at.doneMs()), clock.millis(), period);
        } catch (MetadataUnavailableException e) {
            Duration retry = Collections.min(List.of(period, PROBE_RETRY));
            found = new Probe(false, false, clock.millis(), retry);
        }
        latest = found;
        return found;
    }

    private final class Passes implements JobWork {
        private final JobRun run;
        private volatile Position at;
        private int backoffFactor = 1;

        Passes(JobRun run) {
            this.run = run;
            this.at = Position.of(run.job());
        }

        @Override
        public Optional<Duration> step() throws IOException, InterruptedException {
            Probe found = probe(at);
            if (!found.hasWork()) {
                if (found.isAnswered()) {
                    at = at.withoutFailure();
                }
                return Optional.empty();
            }
            if (!at.isResting(clock.millis())) {
                run.requireLease();
            }
            Outcome pass = task.run(run.metadata(), at.doneMs());
            backoffFactor = pass.backsOff() ? Math.min(2 * backoffFactor, BACKOFF_FACTOR_MAX) : 1;
            Duration pause = period.multipliedBy(backoffFactor);
            at = at.after(pass, clock.millis(), pause.toMillis());
            return Optional.of(pause);
        }

        @Override
        public Position cursor() {
            return at;
        }
    }
}
