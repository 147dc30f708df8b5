package io.cyxcloud.admin.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.events.job.JobState;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reports: jobs that only serve a waiting caller, such as a dry run. Each has a virtual
 * thread, and ends with this process. Work that must go on without its caller belongs to the
 * workers. Thread-safe.
 */
public final class Jobs implements AutoCloseable {
    static final int RUNNING_MAX = 16;

    /** One user must not be able to block the jobs of all others. */
    static final int RUNNING_PER_OWNER_MAX = 4;

    static final int ENDED_MAX = 100;
    static final Duration POLL_WAIT = Duration.ofSeconds(1);
    private static final Duration OUTPUT_READ_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

    /** A job's work. An interrupt cancels it. */
    public interface Work {
        Outcome run(Progress progress) throws IOException, InterruptedException;
    }

    /** Receives a job's progress and output. */
    public interface Progress {
        /**
         * Sets the number of finished items, and their total or 0. Throws {@link AdminException} if
         * the owner has lost access.
         */
        void set(long done, long total);

        /** Adds a line to {@link JobApi#OUTPUT}. Blocks while the client is behind. */
        void print(String line);
    }

    /** A summary for people, and a report of bounded size. */
    public record Outcome(String message, Record result) {}

    private final SequencedMap<String, Entry> entries = new LinkedHashMap<>(); // guarded by this

    /** Returns the jobs of a cluster view. */
    public static Jobs of(AdminCluster cluster) throws IOException, InterruptedException {
        return cluster.shared(Jobs.class, Jobs::new);
    }

    /**
     * Starts a job.
     *
     * @throws AdminException if too many are running
     */
    public synchronized JobApi.Job start(
            Caller caller, Endpoint<?, JobApi.Job> endpoint, String description, Work work) {
        List<Entry> running = entries.values().stream().filter(Entry::isRunning).toList();
        admit(running.size(), running.stream().filter(entry -> entry.belongsTo(caller)).count());
        entries.reversed().values().stream()
                .filter(entry -> !entry.isRunning())
                .skip(ENDED_MAX)
                .toList()
                .forEach(entry -> entries.remove(entry.id));
        Entry entry = new Entry(caller, endpoint, description, work);
        entries.put(entry.id, entry);
        JobApi.Job started = entry.view(false);
        entry.thread.start();
        return started;
    }

    /** Throws if there are too many unfinished jobs in all, or of the caller. */
    static void admit(long count, long ownCount) {
        if (count >= RUNNING_MAX || ownCount >= RUNNING_PER_OWNER_MAX) {
            throw new AdminException(
                    429, "too many jobs are running; wait for one to end, or cancel one");
        }
    }

    synchronized List<JobApi.Job> list(Caller caller) {
        return entries.reversed().values().stream()
                .filter(entry -> entry.isVisibleTo(caller))
                .map(entry -> entry.view(false))
                .toList();
    }

    synchronized boolean contains(String id) {
        return entries.containsKey(id);
    }

    /** Reading consumes the output, so only the job's owner may do it. */
    JobApi.Output output(Caller caller, JobApi.OutputRequest request) throws InterruptedException {
        Entry entry = find(caller, request.id());
        if (!entry.belongsTo(caller)) {
            throw AdminException.denied("only the caller that started a job can read its output");
        }
        // The state is read first, so an ended job has no lines after these.
        JobApi.Job job = entry.view(true);
        return new JobApi.Output(job, entry.output.read(request.from(), POLL_WAIT));
    }

    synchronized Entry find(Caller caller, String id) {
        Entry entry = entries.get(id);
        if (entry == null || !entry.isVisibleTo(caller)) {
            throw notFound(id);
        }
        return entry;
    }

    static AdminException notFound(String id) {
        return AdminException.notFound(
                "there is no job %s. A report ends with its console, and other jobs with their bucket"
                        .formatted(id));
    }

    @Override
    public void close() {
        List<Entry> all;
        synchronized (this) {
            all = entries.values().stream().map(Entry::cancel).toList();
        }
        try {
            for (Entry entry : all) {
                entry.thread.join(STOP_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** One job. Its mutable fields are guarded by its monitor. */
    static final class Entry implements Progress {
        private final JobOutput output = new JobOutput(OUTPUT_READ_TIMEOUT);
        private final String id = UUID.randomUUID().toString();
        private final Caller owner;
        private final String kind;
        private final String action;
        private final String description;
        private final Thread thread;
        private JobState state = JobState.RUNNING;
        private boolean cancelled;
        private long endedMs;
        private long done;
        private long total;
        private String message = "";
        private @Nullable JsonNode result;

        private Entry(Caller owner, Endpoint<?, ?> endpoint, String description, Work work) {
            this.owner = owner;
            this.kind = endpoint.id();
            this.action = endpoint.action();
            this.description = description;
            this.thread = Thread.ofVirtual().name("admin-job").unstarted(() -> run(work));
        }

        private void run(Work work) {
            try {
                Outcome outcome = work.run(this);
                end(outcome.message(), Documents.toJson(outcome.result()));
            } catch (IOException | InterruptedException | RuntimeException e) {
                Optional<AdminException> expected = AdminException.of(e);
                if (expected.isEmpty() && !isCancelled()) {
                    LOG.error("job failed: {}", description, e);
                }
                end(
                        expected.map(Throwable::getMessage)
                                .orElse("internal error; see the console's log for details"),
                        null);
            }
        }

        @Override
        public void print(String line) {
            output.print(line);
        }

        @Override
        public synchronized void set(long doneNow, long totalNow) {
            Caller now = owner.refreshed();
            if (now.isDenied(action, "*")) {
                throw now.denial(action, "*");
            }
            done = doneNow;
            total = totalNow;
        }

        private synchronized void end(String summary, @Nullable JsonNode report) {
            state =
                    report != null
                            ? JobState.FINISHED
                            : cancelled ? JobState.CANCELLED : JobState.FAILED;
            message =
                    state == JobState.CANCELLED
                            ? "cancelled; the changes made so far remain"
                            : summary;
            result = report;
            endedMs = System.currentTimeMillis();
            output.close();
        }

        synchronized Entry cancel() {
            cancelled = true;
            thread.interrupt();
            return this;
        }

        JobApi.Job await() throws InterruptedException {
            thread.join(POLL_WAIT);
            return view(true);
        }

        private synchronized boolean isCancelled() {
            return cancelled;
        }

        private synchronized boolean isRunning() {
            return state == JobState.RUNNING;
        }

        private boolean belongsTo(Caller caller) {
            return owner.principal().equals(caller.principal());
        }

        private boolean isVisibleTo(Caller caller) {
            // A report can name the keys of any account.
            return belongsTo(caller)
                    || (caller.isAllowed(JobApi.MANAGE_ALL, "*") && caller.reachesAllAccounts("*"));
        }

        private synchronized JobApi.Job view(boolean withResult) {
            return new JobApi.Job(
                    id,
                    kind,
                    description,
                    owner.name(),
                    state,
                    "",
                    false,
                    0,
                    owner.nowMs(),
                    endedMs,
                    done,
                    total,
                    message,
                    withResult ? result : null,
                    null);
        }
    }
}
