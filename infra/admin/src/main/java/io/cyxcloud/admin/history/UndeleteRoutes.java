package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.snapshot.RestorePlan;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.placement.restore.core.DeletionRange;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements the endpoints that list and undo deletions, for one request. */
record UndeleteRoutes(AdminCluster cluster, Caller caller) {
    private static final int PAGE_MAX = 200;

    private static final Comparator<DeletedBucket> LATEST_FIRST =
            Comparator.comparingLong(DeletedBucket::deletedMs).reversed();

    UndeleteApi.Keys keys(UndeleteApi.KeysRequest request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        String prefix = Objects.requireNonNullElse(request.prefix(), "");
        S3Permissions permissions = S3Permissions.of(cluster, caller, request.bucket());
        long sinceMs =
                Math.max(
                        UndeleteAccess.of(cluster, caller, permissions).sinceMs(prefix),
                        metadata.history().fromMs());
        Migration.requireDetached(metadata, request.bucket());
        var query =
                new ListQuery(
                        permissions.bucket().bucket(),
                        prefix,
                        Objects.requireNonNullElse(request.delimiter(), ""),
                        Objects.requireNonNullElse(request.after(), ""),
                        PAGE_MAX);
        ObjectPage page = metadata.listDeleted(query, sinceMs, false);
        return new UndeleteApi.Keys(
                page.entries().stream()
                        .map(one -> new UndeleteApi.Key(one.key(), one.sizeBytes(), one.sinceMs()))
                        .toList(),
                page.commonPrefixes(),
                sinceMs,
                page.truncated() ? page.nextStartAfter() : null);
    }

    /** A page ends with all buckets of a name, and its cursor is no name of a hidden bucket. */
    UndeleteApi.Buckets buckets(UndeleteApi.BucketsRequest request)
            throws IOException, InterruptedException {
        String after = Objects.requireNonNullElse(request.after(), "");
        Iterator<DeletedBucket> all =
                cluster.metadata()
                        .deletedBuckets(Objects.requireNonNullElse(request.prefix(), ""))
                        .filter(one -> one.row().name().compareTo(after) > 0)
                        .iterator();
        List<DeletedBucket> page = new ArrayList<>();
        String next = null;
        while (next == null && all.hasNext()) {
            DeletedBucket one = all.next();
            if (page.size() >= PAGE_MAX && !page.getLast().row().name().equals(one.row().name())) {
                next = page.getLast().row().name();
            } else if (UndeleteAccess.of(cluster, caller, one).mayUndelete(one)) {
                page.add(one);
            }
        }
        page.sort(
                Comparator.comparing((DeletedBucket one) -> one.row().name())
                        .thenComparing(LATEST_FIRST));
        return new UndeleteApi.Buckets(
                page.stream()
                        .map(one ->
                                new UndeleteApi.Bucket(
                                        one.row().name(),
                                        one.row().bucket().toString(),
                                        one.row().createdMs(),
                                        one.deletedMs()))
                        .toList(),
                next);
    }

    UndeleteApi.Started undelete(UndeleteApi.Request request)
            throws IOException, InterruptedException {
        if (request.key() != null && request.prefix() != null) {
            throw AdminException.invalid("give a key or a prefix, not both");
        }
        String prefix = request.key() != null ? request.key() : request.prefix();
        ObjectNames.checkKey(Objects.requireNonNullElse(prefix, ""));
        if (request.sinceMs() != null && request.sinceMs() > System.currentTimeMillis()) {
            throw AdminException.invalid(
                    Instant.ofEpochMilli(request.sinceMs()) + " is in the future");
        }
        if (request.untilMs() != null && prefix == null) {
            throw AdminException.invalid("untilMs needs a key or a prefix");
        }
        BucketRow live = cluster.metadata().bucket(request.bucket()).orElse(null);
        String id = request.bucketId();
        if (live == null || (id != null && !id.equals(live.bucket().toString()))) {
            DeletedBucket deleted = findDeleted(request);
            if (live != null) {
                throw nameTaken(deleted);
            }
            if (prefix != null) {
                throw AdminException.conflict(
                        "the bucket %s is deleted: undelete it first".formatted(request.bucket()));
            }
            return undeleteBucket(request, deleted);
        }
        List<String> warnings = prefix == null && id == null ? checkEarlier(live) : List.of();
        var access = UndeleteAccess.of(cluster, caller, S3Permissions.of(cluster, caller, live));
        DeletionRange range = range(request, prefix, access);
        RestorePlan plan = plan(request, prefix, access, range);
        Migration.requireDetached(cluster.metadata(), live.name());
        return started(
                request.dryRun() ? preview(access, access::refreshed, plan) : start(live, plan),
                plan,
                range,
                false,
                warnings);
    }

    /**
     * Throws if the caller must mean a deleted bucket that this one has replaced, and returns a
     * warning if it may.
     */
    private List<String> checkEarlier(BucketRow live) throws IOException, InterruptedException {
        List<DeletedBucket> earlier = undeletable(live.name());
        if (earlier.isEmpty()) {
            return List.of();
        }
        if (earlier.stream().anyMatch(one -> !one.row().owner().equals(live.owner()))
                || cluster.metadata().deletionTimesMs(live.bucket()).isEmpty()) {
            throw nameTaken(earlier.getFirst());
        }
        return List.of(staysDeleted(earlier.getFirst()));
    }

    private static AdminException nameTaken(DeletedBucket deleted) {
        return AdminException.conflict(
                "another bucket now has the name, so " + staysDeleted(deleted));
    }

    private static String staysDeleted(DeletedBucket other) {
        BucketRow row = other.row();
        return ("the bucket %s, which had this name until %s, stays deleted. To get it, delete the"
                        + " present one (a fork keeps its objects), then run: cyxcloud undelete --bucket-id %s s3://%s")
                .formatted(
                        describe(row),
                        Instant.ofEpochMilli(other.deletedMs()),
                        row.bucket(),
                        row.name());
    }

    /** Returns the deleted buckets of a name that the caller may undelete, the latest first. */
    private List<DeletedBucket> undeletable(String name) throws IOException, InterruptedException {
        List<DeletedBucket> found = new ArrayList<>();
        for (DeletedBucket one : cluster.metadata().deletedBucketsNamed(name)) {
            if (UndeleteAccess.of(cluster, caller, one).mayUndelete(one)) {
                found.add(one);
            }
        }
        found.sort(LATEST_FIRST);
        return found;
    }

    private DeletedBucket findDeleted(UndeleteApi.Request request)
            throws IOException, InterruptedException {
        String id = request.bucketId();
        List<DeletedBucket> candidates = undeletable(request.bucket());
        if (id == null) {
            requireOneAccount(candidates);
        }
        return candidates.stream()
                .filter(one -> id == null || id.equals(one.row().bucket().toString()))
                .findFirst()
                .orElseThrow(() ->
                        AdminException.notFound(
                                "the history has no deleted bucket %s%s that you may undelete"
                                        .formatted(
                                                request.bucket(),
                                                id == null ? "" : " with the id " + id)));
    }

    /** Otherwise a tenant could create and delete the name, and have its own bucket come back. */
    static void requireOneAccount(List<DeletedBucket> candidates) {
        Map<String, String> latest = new LinkedHashMap<>();
        candidates.forEach(one -> latest.putIfAbsent(one.row().owner(), describe(one.row())));
        if (latest.size() > 1) {
            throw AdminException.conflict(
                    "several accounts have had a bucket of this name, so give its id: "
                            + String.join(", ", latest.values()));
        }
    }

    private static String describe(BucketRow row) {
        return row.bucket()
                + (row.owner().equals(RootCredentials.OWNER_ID)
                        ? " (root's account)"
                        : " (tenant " + AccountId.of(row.owner()) + ")");
    }

    /** If the job is not started, repeating the request does that: it finds the same deletions. */
    private UndeleteApi.Started undeleteBucket(UndeleteApi.Request request, DeletedBucket deleted)
            throws IOException, InterruptedException {
        BucketRow row = deleted.row();
        var access = UndeleteAccess.of(cluster, caller, deleted);
        DeletionRange range = range(request, null, access);
        RestorePlan plan = plan(request, null, access, range);
        List<String> warnings = new ArrayList<>();
        if (request.bucketId() == null) {
            List<DeletedBucket> all = undeletable(row.name());
            if (all.size() > 1) {
                warnings.add(staysDeleted(all.get(1)));
            }
            if (all.size() > 2) {
                warnings.add("more buckets had this name: 'cyxcloud undelete' lists them");
            }
        }
        for (JobKind kind : deleted.endedJobs()) {
            warnings.add(
                    "the job %s ended with the bucket: set it up again"
                            .formatted(kind.id(row.name())));
        }
        if (row.rules().replicated()) {
            warnings.add("the replication rules do not come back: add the target again");
        }
        if (request.dryRun()) {
            return started(preview(access, () -> access, plan), plan, range, true, warnings);
        }
        JobRoutes.admitRestore(cluster.metadata(), caller, row);
        BucketReply reply =
                cluster.metadata()
                        .execute(
                                new BucketCommand.UndeleteBucket(
                                        new CommandId(UUID.randomUUID()),
                                        row.name(),
                                        row.bucket(),
                                        deleted.deletion(),
                                        bucketLimit(row),
                                        System.currentTimeMillis(),
                                        caller.requestOrigin(row.name())));
        return switch (reply) {
            case BucketReply.BucketDone done ->
                    started(start(done.row(), plan), plan, range, true, warnings);
            case BucketReply.BucketRejected rejected ->
                    throw AdminException.conflict(
                            "cannot undelete the bucket: %s: %s"
                                    .formatted(rejected.reason(), rejected.detail()));
        };
    }

    private long bucketLimit(BucketRow bucket) throws IOException, InterruptedException {
        return BucketRoutes.bucketLimit(
                caller,
                bucket.owner(),
                RestoreJob.ownerQuota(cluster, bucket),
                cluster.config().gateway().bucketsPerUserMax());
    }

    /** Takes a null prefix for the whole bucket. */
    private DeletionRange range(
            UndeleteApi.Request request, @Nullable String prefix, UndeleteAccess access)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        BucketRow bucket = access.permissions().bucket();
        long allowedMs = access.sinceMs(Objects.requireNonNullElse(prefix, ""));
        long fromMs = metadata.history().fromMs();
        if (prefix != null) {
            long wantedMs = Objects.requireNonNullElse(request.sinceMs(), 0L);
            return new DeletionRange(Math.max(wantedMs, Math.max(allowedMs, fromMs)), false, null);
        }
        return DeletionRange.of(
                request.sinceMs(),
                metadata.deletionTimesMs(bucket.bucket()),
                bucket.createdMs(),
                fromMs,
                allowedMs);
    }

    /** Takes a null prefix for the whole bucket. */
    private RestorePlan plan(
            UndeleteApi.Request request,
            @Nullable String prefix,
            UndeleteAccess access,
            DeletionRange range)
            throws IOException, InterruptedException {
        BucketRow bucket = access.permissions().bucket();
        boolean versions = prefix == null && bucket.rules().isVersioned();
        if (versions
                && !access.isExempt()
                && !access.permissions().allows(Action.LIST_BUCKET_VERSIONS, null)) {
            throw caller.denial("s3:ListBucketVersions", PolicyRequest.arn(bucket.name()));
        }
        return new RestorePlan(
                Point.NOW,
                Objects.requireNonNullElse(prefix, ""),
                request.key(),
                caller.requestOrigin(bucket.name()),
                cluster.metadata().history().endsMs(),
                request.printSteps(),
                new Undeletion.Scope(
                        range.sinceMs(),
                        Objects.requireNonNullElse(request.untilMs(), Long.MAX_VALUE),
                        versions));
    }

    private JobApi.Job preview(
            UndeleteAccess access, Supplier<UndeleteAccess> current, RestorePlan plan)
            throws IOException, InterruptedException {
        String subject = access.permissions().bucket().name() + "/" + plan.prefix();
        return HistoryRoutes.preview(cluster, access, current, plan, "an undelete of " + subject);
    }

    private JobApi.Job start(BucketRow bucket, RestorePlan plan)
            throws IOException, InterruptedException {
        String description = "Undelete " + bucket.name() + "/" + plan.prefix();
        return HistoryRoutes.start(cluster, caller, bucket, plan, description, 0);
    }

    private static UndeleteApi.Started started(
            JobApi.Job job,
            RestorePlan plan,
            DeletionRange range,
            boolean undeletesBucket,
            List<String> warnings) {
        List<String> all = new ArrayList<>(warnings);
        if (range.isPartial()) {
            all.add(
                    "objects may be missing: deletions before %s have left the history, or precede your access"
                            .formatted(Instant.ofEpochMilli(range.sinceMs())));
        }
        return new UndeleteApi.Started(
                job,
                range.sinceMs(),
                undeletesBucket,
                all,
                range.isPartial(),
                Objects.requireNonNull(plan.deletions()).versions() ? range.earlierMs() : null);
    }
}
