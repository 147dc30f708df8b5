package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.history.HistoryApi.RestoreResult;
import io.cyxcloud.admin.identity.UserRegistry;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.jobs.snapshot.RestorePlan;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.placement.restore.Restore;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.placement.restore.core.ListingDiff;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Restores a time, a snapshot or deleted keys page by page, or previews that. It changes only the
 * keys that its caller's current S3 permissions and the quotas allow, and reports the others.
 */
public final class RestoreJob {
    private static final int PREVIEW_LISTED_MAX = 500;

    /** These are part of every save of the job. */
    private static final int LISTED_MAX = 20;

    private final Restore restore;
    private final RestorePlan plan;
    private final Supplier<UndeleteAccess> access;
    private volatile RestoreResult at;
    private boolean isComplete;

    private RestoreJob(
            Restore restore,
            RestorePlan plan,
            Supplier<UndeleteAccess> access,
            RestoreResult start) {
        this.restore = restore;
        this.plan = plan;
        this.access = access;
        this.at = start;
    }

    /** Returns the work of a dry run. */
    static Jobs.Work preview(Restore restore, RestorePlan plan, Supplier<UndeleteAccess> access) {
        return progress -> {
            var job = new RestoreJob(restore, plan, access, RestoreResult.START);
            while (!job.isComplete) {
                job.lines(job.nextPage(ListQuery.KEYS_MAX, true)).forEach(progress::print);
                progress.set(job.at.count(), 0);
            }
            return new Jobs.Outcome(
                    "%s planned, %d skipped"
                            .formatted(Plural.of(job.at.changed(), "change"), job.at.skipped()),
                    job.at);
        };
    }

    /** Returns the work of a restore in a worker. */
    public static JobWork open(AdminCluster cluster, JobRun run)
            throws IOException, InterruptedException {
        RestorePlan plan = run.parameters(RestorePlan.class);
        var job =
                new RestoreJob(
                        plan.open(run.metadata(), run.bucket(), quotas(cluster, run.bucket())),
                        plan,
                        accessOf(cluster, run),
                        JobStore.cursor(run.job(), RestoreResult.class)
                                .orElse(RestoreResult.START)
                                .inEpoch(run.job().lease().epoch()));
        return new JobWork() {
            @Override
            public Optional<Duration> step() throws IOException, InterruptedException {
                List<RestoreStep> page =
                        job.nextPage(run.limit().budget(ListQuery.KEYS_MAX), false);
                for (String line : job.lines(page)) {
                    run.print(line);
                }
                if (job.isComplete) {
                    return Optional.empty();
                }
                run.limit().acquire(page.size());
                return Optional.of(Duration.ZERO);
            }

            @Override
            public RestoreResult cursor() {
                return job.at;
            }
        };
    }

    static QuotaEnforcer quotas(AdminCluster cluster, BucketRow bucket)
            throws IOException, InterruptedException {
        return QuotaEnforcer.ofOwner(cluster.metadata(), ownerQuota(cluster, bucket));
    }

    /** Reads the owner's quota, because a worker may not follow the users' events. */
    static Quota ownerQuota(AdminCluster cluster, BucketRow bucket)
            throws IOException, InterruptedException {
        List<UserRow> users =
                bucket.owner().equals(RootCredentials.OWNER_ID)
                        ? List.of()
                        : UserRegistry.of(cluster).users();
        return users.stream()
                .filter(user -> user.ownerId().equals(bucket.owner()))
                .map(UserRow::quota)
                .findFirst()
                .orElse(Quota.NONE);
    }

    private static Supplier<UndeleteAccess> accessOf(AdminCluster cluster, JobRun run)
            throws IOException, InterruptedException {
        Caller caller = StoredCaller.of(cluster, run.job());
        var first =
                UndeleteAccess.of(cluster, caller, S3Permissions.of(cluster, caller, run.bucket()));
        String action = HistoryApi.RESTORE.action();
        return () -> {
            for (String resource : List.of("*", PolicyRequest.arn(run.bucket().name()))) {
                if (caller.refreshed().isDenied(action, resource)) {
                    throw caller.denial(action, resource);
                }
            }
            return first.refreshed();
        };
    }

    /** Advances the cursor by a page, and returns its steps. */
    private List<RestoreStep> nextPage(int changesMax, boolean dryRun) {
        RestoreResult before = at;
        ListingDiff diff = restore.changes(plan.prefix(), before.after(), changesMax);
        List<RestoreStep> page =
                diff.changes().stream()
                        .filter(change -> plan.key() == null || plan.key().equals(change.key()))
                        .gather(Gatherers.windowFixed(PointInTimeRestore.KEYS_IN_FLIGHT_MAX))
                        .flatMap(batch -> restore.undo(batch, guard(access.get()), dryRun).stream())
                        .toList();
        String last = diff.next();
        // A single key is the first that has its prefix.
        isComplete = last == null || plan.key() != null;
        List<RestoreStep> changed = page.stream().filter(RestoreStep::changes).toList();
        List<RestoreStep> skipped = page.stream().filter(step -> !step.changes()).toList();
        int listedMax = dryRun ? PREVIEW_LISTED_MAX : LISTED_MAX;
        at =
                new RestoreResult(
                        last != null
                                ? last
                                : page.isEmpty() ? before.after() : page.getLast().key(),
                        before.count() + diff.scannedCount(),
                        before.changed() + changed.size(),
                        before.skipped() + skipped.size(),
                        Stream.concat(before.firstChanged().stream(), changed.stream())
                                .limit(listedMax)
                                .toList(),
                        Stream.concat(before.firstSkipped().stream(), skipped.stream())
                                .limit(listedMax)
                                .toList(),
                        before.resumed());
        return page;
    }

    private List<String> lines(List<RestoreStep> page) {
        return plan.printsSteps() ? page.stream().map(Json::text).toList() : List.of();
    }

    private PointInTimeRestore.Guard guard(UndeleteAccess now) {
        S3Permissions permissions = now.permissions();
        Undeletion.Scope deletions = plan.deletions();
        return (key, found, annotations, current) -> {
            ObjectRow past = found.row();
            if (past == null) {
                return permissions.allows(Action.DELETE_OBJECT, key);
            }
            // With the same content, the new version can get the locks of the current one.
            ObjectAttributes kept =
                    current != null && current.version().etag().equals(past.version().etag())
                            ? current.version().attributes()
                            : ObjectAttributes.DEFAULT;
            boolean mayRead =
                    deletions == null
                            ? permissions.mayReadPast(key, past, found.latestTags())
                            : now.mayRead(deletions, key, past, found);
            return mayRead
                    && permissions.mayWrite(key, past.version())
                    && (annotations.isEmpty()
                            || permissions.allows(Action.PUT_OBJECT_ANNOTATION, key))
                    && (kept.retention() == null
                            || permissions.allows(Action.PUT_OBJECT_RETENTION, key))
                    && (!kept.legalHold() || permissions.allows(Action.PUT_OBJECT_LEGAL_HOLD, key));
        };
    }
}
