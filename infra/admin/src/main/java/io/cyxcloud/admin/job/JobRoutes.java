package io.cyxcloud.admin.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobSignal;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import io.cyxcloud.jobs.snapshot.ScheduleJob;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements the endpoints for jobs, both for those in the log and for this process's reports. */
public final class JobRoutes {
    private static final int PAGE_MAX = 100;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String UNCONFIRMED_STOP =
            "a worker has not confirmed the stop, so a write that it had begun can still arrive";

    private final Metadata metadata;
    private final JobStore store;
    private final Jobs reports;
    private final JobSignal signal;
    private final Caller caller;

    private JobRoutes(AdminCluster cluster, Caller caller)
            throws IOException, InterruptedException {
        this(cluster.metadata(), Jobs.of(cluster), cluster.jobSignal(), caller);
    }

    JobRoutes(Metadata metadata, Jobs reports, JobSignal signal, Caller caller) {
        this.metadata = metadata;
        this.store = new JobStore(metadata);
        this.reports = reports;
        this.signal = signal;
        this.caller = caller;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(JobApi.LIST, (by, page) -> new JobRoutes(cluster, by).list(page)),
                Route.of(JobApi.GET, (by, job) -> new JobRoutes(cluster, by).show(job.id())),
                Route.of(JobApi.OUTPUT, (by, from) -> new JobRoutes(cluster, by).output(from)),
                Route.of(JobApi.UPDATE, (by, change) -> new JobRoutes(cluster, by).update(change)),
                Route.of(JobApi.CANCEL, (by, job) -> new JobRoutes(cluster, by).cancel(job.id())));
    }

    /** Returns a caller's new job, which has yet to be stored. See {@link JobSpec}. */
    public static JobRow create(
            Caller caller,
            JobKind kind,
            BucketRow bucket,
            String description,
            Record parameters,
            boolean keepsSecret) {
        String suffix =
                kind == JobKind.RESTORE ? "/" + UUID.randomUUID().toString().substring(0, 8) : "";
        return JobRow.of(
                new JobSpec(
                        kind.id(bucket.name()) + suffix,
                        kind,
                        bucket.name(),
                        bucket.bucket(),
                        description,
                        caller.principal(),
                        caller.name(),
                        caller.nowMs(),
                        Json.text(parameters),
                        keepsSecret));
    }

    /** Starts a job as {@link JobStore#start} does, and returns its view. */
    public static JobApi.Job start(AdminCluster cluster, JobRow job)
            throws IOException, InterruptedException {
        JobRow started = new JobStore(cluster.metadata()).start(job);
        cluster.jobSignal().raise();
        return view(cluster.metadata(), started);
    }

    /**
     * Throws {@link AdminException} unless a caller may start another restore, and removes old
     * ones. Any user can start restores, so their number needs a limit. An administrator can always
     * start one for each bucket.
     */
    public static void admitRestore(Metadata metadata, Caller caller, BucketRow bucket) {
        JobStore store = new JobStore(metadata);
        String principal = caller.principal();
        List<JobRow> all = store.list(JobKind.RESTORE.id("")).toList();
        List<JobRow> open = all.stream().filter(job -> !job.state().hasEnded()).toList();
        if (!caller.isAllowed(JobApi.MANAGE_ALL, PolicyRequest.arn(bucket.name()), bucket.owner())
                || open.stream().anyMatch(job -> bucket.name().equals(job.spec().bucketName()))) {
            Jobs.admit(
                    open.size(),
                    open.stream().filter(job -> job.spec().principal().equals(principal)).count());
        }
        all.stream()
                .filter(job -> job.state().hasEnded())
                .sorted(Comparator.comparingLong(job -> -job.lease().renewedMs()))
                .skip(Jobs.ENDED_MAX)
                .forEach(job -> store.remove(job.id()));
    }

    /** Returns a job as the API shows it. */
    public static JobApi.Job view(Metadata metadata, JobRow job) {
        return view(metadata, job, null);
    }

    private static JobApi.Job view(Metadata metadata, JobRow job, @Nullable String warning) {
        JobSpec spec = job.spec();
        JobProgress progress = job.progress();
        long nowMs = System.currentTimeMillis();
        boolean isIdle =
                spec.kind().isBuiltIn()
                        ? BuiltInJob.isIdle(job, nowMs)
                        : spec.kind() == JobKind.SCHEDULE && !ScheduleJob.hasWork(job, nowMs);
        ObjectNode result = JobStore.cursor(job, ObjectNode.class).orElse(null);
        List<String> parts = new ArrayList<>(List.of(progress.summary(), progress.problem()));
        if (spec.kind() == JobKind.REPLICATION) {
            ReplicationProgress exact = ReplicationProgress.read(metadata, job);
            result = (ObjectNode) Documents.toJson(exact);
            parts = List.of(exact.describe());
            isIdle = !exact.hasWork();
        } else if (result != null && new Migration(job).readsThrough()) {
            result.put("readThrough", true);
            parts.add("reads through until 'cyxcloud migrate detach'");
        }
        return new JobApi.Job(
                spec.id(),
                spec.kind().name(),
                spec.description(),
                spec.caller(),
                job.state(),
                JobRun.worker(job, nowMs),
                isIdle,
                job.rate(),
                spec.startedMs(),
                job.lease().renewedMs(),
                progress.count(),
                0,
                parts.stream().filter(part -> !part.isEmpty()).collect(Collectors.joining("; ")),
                result,
                warning);
    }

    JobApi.JobList list(JobApi.JobsRequest request) {
        String prefix = Objects.toString(request.prefix(), "");
        String after = Objects.toString(request.after(), "");
        List<JobRow> page =
                store.list(prefix, after, false).filter(this::maySee).limit(PAGE_MAX).toList();
        return new JobApi.JobList(
                Stream.concat(
                                reports.list(caller).stream()
                                        .filter(job ->
                                                after.isEmpty() && job.id().startsWith(prefix)),
                                page.stream().map(job -> view(metadata, job)))
                        .toList(),
                page.size() == PAGE_MAX ? page.getLast().id() : null);
    }

    private JobApi.Job show(String id) throws InterruptedException {
        return reports.contains(id)
                ? reports.find(caller, id).await()
                : view(metadata, await(id, _ -> false));
    }

    private JobApi.Output output(JobApi.OutputRequest request) throws InterruptedException {
        if (reports.contains(request.id())) {
            return reports.output(caller, request);
        }
        var _ = store.update(request.id(), job -> acknowledged(job, request.from()));
        JobRow job = await(request.id(), one -> !one.progress().lines().isEmpty());
        return new JobApi.Output(view(metadata, job), job.progress().lines());
    }

    private JobRow acknowledged(JobRow job, long lineCount) {
        JobProgress rest = visible(job).progress().fromLine(lineCount);
        if (!isOwn(job)) {
            throw AdminException.denied("only the caller that started a job can read its output");
        }
        if (rest.firstLine() != lineCount) {
            throw AdminException.invalid("from: a job's output can be read only once, in order");
        }
        return job.withProgress(rest);
    }

    /** Returns a job once it has ended or meets a condition, or after a second. */
    private JobRow await(String id, Predicate<JobRow> condition) throws InterruptedException {
        for (long polls = Jobs.POLL_WAIT.dividedBy(POLL); ; polls--) {
            JobRow job = visible(metadata.job(id).orElseThrow(() -> Jobs.notFound(id)));
            if (polls == 0 || job.state().hasEnded() || condition.test(job)) {
                return job;
            }
            Thread.sleep(POLL);
        }
    }

    JobApi.Job update(JobApi.JobUpdate request) throws InterruptedException {
        if (reports.contains(request.id())) {
            throw AdminException.conflict("a report can only be cancelled");
        }
        return change(
                request.id(),
                job -> {
                    long rate = Objects.requireNonNullElse(request.rate(), job.rate());
                    JobApi.checkRate(job.spec().kind(), rate);
                    if (job.state().hasEnded()) {
                        throw AdminException.conflict(job.id() + " has already ended");
                    }
                    boolean paused =
                            Objects.requireNonNullElse(
                                    request.paused(), job.state() == JobState.PAUSED);
                    return job.withRate(rate)
                            .withState(paused ? JobState.PAUSED : JobState.RUNNING);
                });
    }

    JobApi.Job cancel(String id) throws InterruptedException {
        if (reports.contains(id)) {
            return reports.find(caller, id).cancel().await();
        }
        JobApi.Job job = change(id, JobRoutes::cancelled);
        String migrations = JobKind.MIGRATION.id("");
        if (id.startsWith(migrations)) {
            Migration.releaseCancelledClaims(metadata, id.substring(migrations.length()));
        }
        return job;
    }

    private static JobRow cancelled(JobRow job) {
        if (job.spec().kind().isContinuous()) {
            throw AdminException.conflict(
                    "this job never ends. Pause it, or remove the bucket's replication target or schedule");
        }
        Migration migration = new Migration(job);
        if (migration.readsThrough()
                && (migration.plan().mode() == RunMode.COPY || job.state().hasEnded())) {
            return migration.detached(JobState.CANCELLED);
        }
        return job.state().hasEnded() ? job : job.withState(JobState.CANCELLED);
    }

    private JobApi.Job change(String id, UnaryOperator<JobRow> change) throws InterruptedException {
        JobRow changed =
                store.update(id, job -> change.apply(controlled(job)))
                        .orElseThrow(() -> Jobs.notFound(id));
        signal.raise();
        return awaitStop(metadata, changed);
    }

    /** Stops a job as a pause does, removes it, and returns its last view if it existed. */
    public static Optional<JobApi.Job> remove(Metadata metadata, JobSignal signal, String id)
            throws InterruptedException {
        var store = new JobStore(metadata);
        Optional<JobRow> paused = store.update(id, job -> job.withState(JobState.PAUSED));
        if (paused.isEmpty()) {
            return Optional.empty();
        }
        signal.raise();
        JobApi.Job last = awaitStop(metadata, paused.get());
        store.remove(id);
        return Optional.of(last);
    }

    /** Shows a paused or ended job once its workers have left it, or can begin no further write. */
    private static JobApi.Job awaitStop(Metadata metadata, JobRow changed)
            throws InterruptedException {
        JobRow job = changed;
        for (long polls = JobRun.WRITE_WINDOW.dividedBy(POLL);
                job.state() != JobState.RUNNING && new JobStore(metadata).hasWorker(job);
                polls--) {
            if (polls == 0) {
                return view(metadata, job, UNCONFIRMED_STOP);
            }
            Thread.sleep(POLL);
            JobRow now = metadata.job(job.id()).orElse(null);
            if (now == null || !now.spec().equals(changed.spec())) {
                break;
            }
            job = now;
        }
        return view(metadata, job);
    }

    private JobRow visible(JobRow job) {
        if (!maySee(job)) {
            throw Jobs.notFound(job.id());
        }
        return job;
    }

    private JobRow controlled(JobRow job) {
        if (visible(job).spec().kind().isBuiltIn()) {
            throw AdminException.conflict(
                    job.id() + " is built in, and cannot be paused, throttled or cancelled");
        }
        if (!mayControl(job)) {
            throw AdminException.denied("your policies do not allow you to change " + job.id());
        }
        return job;
    }

    private boolean maySee(JobRow job) {
        if (!JobKind.RUNNABLE.contains(job.spec().kind())) {
            return false;
        }
        if (job.spec().kind() == JobKind.REPLICATION && job.spec().isShare()) {
            return false; // The bucket's job controls its shares, and reports for them.
        }
        String action =
                switch (job.spec().kind()) {
                    case MIGRATION -> "admin:ListMigrations";
                    case REPLICATION -> "admin:ListReplication";
                    case SCHEDULE -> "admin:ListSnapshots";
                    case RESTORE, REWRAP, PACKING, TRANSITIONS, INVENTORY, NOTIFICATION ->
                            JobApi.MANAGE_ALL;
                };
        return isAllowed(action, job)
                || mayControl(job)
                || (isOwn(job) && !caller.isDenied(action, resource(job)));
    }

    private boolean mayControl(JobRow job) {
        return switch (job.spec().kind()) {
            case MIGRATION -> isAllowed("admin:UpdateMigration", job);
            case REPLICATION -> isAllowed("admin:UpdateReplication", job);
            case SCHEDULE ->
                    isAllowed("admin:CreateSnapshot", job)
                            && isAllowed("admin:DeleteSnapshot", job);
            case RESTORE -> isOwn(job) || isAllowed(JobApi.MANAGE_ALL, job);
            case REWRAP ->
                    isAllowed("admin:RewrapEncryptionKey", job)
                            || isAllowed(JobApi.MANAGE_ALL, job);
            case PACKING, TRANSITIONS, INVENTORY, NOTIFICATION -> false;
        };
    }

    private boolean isAllowed(String action, JobRow job) {
        JobKind kind = job.spec().kind();
        String bucket = PolicyRequest.arn(job.spec().bucketName());
        return caller.isAllowed(action, resource(job))
                && (kind == JobKind.REWRAP
                        || kind.isBuiltIn()
                        || BucketRoutes.isAllowed(metadata, caller, action, bucket));
    }

    private static String resource(JobRow job) {
        JobKind kind = job.spec().kind();
        return kind == JobKind.SCHEDULE || kind == JobKind.RESTORE
                ? PolicyRequest.arn(job.spec().bucketName())
                : "*";
    }

    private boolean isOwn(JobRow job) {
        return job.spec().principal().equals(caller.principal());
    }
}
