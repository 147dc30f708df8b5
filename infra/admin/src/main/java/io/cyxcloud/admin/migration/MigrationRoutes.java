package io.cyxcloud.admin.migration;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.copy.BucketPage;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.RateLimit;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.LocalBucket;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.migration.MigrationJob;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.MigrationTotals;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.OwnGateway;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.bucket.HeadBucket;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Implements the endpoints for migrations. */
public final class MigrationRoutes {

    private static final int SOURCE_BUCKETS_MAX = 100_000;

    /** A lease that keeps the workers away for a moment. */
    private static final String STARTING = "starting";

    private final AdminCluster cluster;

    private MigrationRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        MigrationRoutes routes = new MigrationRoutes(cluster);
        return List.of(
                Route.of(
                        MigrationApi.SOURCE_BUCKETS,
                        (_, request) -> sourceBuckets(request.source())),
                Route.of(MigrationApi.START, routes::start),
                Route.of(MigrationApi.CHECK, routes::check),
                new Route<>(
                        MigrationApi.DETACH,
                        request -> PolicyRequest.arn(request.bucket()),
                        routes::detach));
    }

    private RawS3Client openTarget() {
        return OwnGateway.open(cluster.config()).sending(ReadThrough.HEADER, ReadThrough.LOCAL);
    }

    private static MigrationApi.SourceBuckets sourceBuckets(RemoteStore source) {
        List<String> names = new ArrayList<>();
        try (RawS3Client client = source.open()) {
            String token = null;
            do {
                S3Request next = S3Request.of("GET", "", "").with("continuation-token", token);
                BucketPage page = BucketPage.parse(client.readXml(next));
                page.buckets()
                        .forEach(one -> names.add(Objects.toString(one.childText("Name"), "")));
                token = page.token();
                if (!token.isEmpty()
                        && (page.buckets().isEmpty() || names.size() > SOURCE_BUCKETS_MAX)) {
                    throw AdminException.conflict(
                            "the source's list of buckets does not end; name the buckets instead");
                }
            } while (!token.isEmpty());
        } catch (IOException e) {
            throw unreadable(source, "the buckets", e);
        }
        return new MigrationApi.SourceBuckets(names);
    }

    private static AdminException unreadable(
            RemoteStore source, String subject, IOException cause) {
        return AdminException.conflict(
                "the cluster cannot list %s at %s (%s). Check the endpoint, the region and the key pair"
                        .formatted(subject, source, cause.getMessage()));
    }

    /** The run acts as root, so the caller must be trusted with all of the bucket's objects. */
    private void admit(Caller caller, RemoteStore source, String bucket)
            throws IOException, InterruptedException {
        String objects = BucketRoutes.objectArn(bucket, "*");
        if (!caller.isAllowed("cyx:ImportObject", objects, RootCredentials.OWNER_ID)) {
            throw caller.denial("cyx:ImportObject", objects);
        }
        BucketRow row = cluster.metadata().bucket(bucket).orElse(null);
        S3Permissions permissions =
                row == null
                        ? S3Permissions.inNewBucket(
                                cluster, caller, bucket, RootCredentials.OWNER_ID, "")
                        : S3Permissions.of(cluster, caller, row);
        permissions.requireDelegable(
                RequiredPermission.onEveryKey(
                        "",
                        Action.IMPORT_OBJECT,
                        Action.GET_OBJECT,
                        Action.PUT_OBJECT,
                        Action.DELETE_OBJECT,
                        Action.DELETE_OBJECT_VERSION));
        try (RawS3Client client = source.open()) {
            BucketMigration.probe(client, bucket);
        } catch (IOException e) {
            throw unreadable(source, bucket, e);
        }
    }

    /** Otherwise a tenant could create a bucket with the source's name, and read the copy. */
    private static void requireRootsBucket(BucketRow row) {
        if (!row.owner().equals(RootCredentials.OWNER_ID)) {
            throw AdminException.conflict(
                    "the bucket %s belongs to another account (%s), which could read the migrated data. Delete that bucket first"
                            .formatted(row.name(), AccountId.of(row.owner())));
        }
    }

    private JobApi.Job start(Caller caller, MigrationApi.StartRequest request)
            throws IOException, InterruptedException {
        String bucket = request.bucket();
        admit(caller, request.source(), bucket);
        cluster.metadata().bucket(bucket).ifPresent(MigrationRoutes::requireRootsBucket);
        RunMode mode = Objects.requireNonNullElse(request.mode(), RunMode.COPY);
        if (mode != RunMode.COPY) {
            var _ = BucketRoutes.require(cluster.metadata(), bucket);
        } else if (cluster.metadata().bucket(bucket).isEmpty()) {
            try (RawS3Client target = openTarget()) {
                var _ = target.call(S3Request.of("PUT", bucket, ""));
            } catch (IOException e) {
                throw AdminException.conflict(
                        "cannot create the bucket %s: %s".formatted(bucket, e.getMessage()));
            }
        }
        Migration.releaseCancelledClaims(cluster.metadata(), bucket);
        JobStore store = new JobStore(cluster.metadata());
        String id = JobKind.MIGRATION.id(bucket);
        boolean attaches =
                !requireReplaceable(store.metadata().job(id), request) && request.readThrough();
        if (attaches) {
            prepareReadThrough(request);
        }
        BucketRow row = BucketRoutes.require(store.metadata(), bucket);
        requireRootsBucket(row); // It may have been created meanwhile.
        JobSecrets secrets = cluster.jobSecrets();
        var plan = new Migration.Plan(request.source().endpoint(), mode, request.delete());
        String description =
                (mode == RunMode.COPY ? "Migrate %s from %s" : "Verify %s against %s")
                        .formatted(bucket, plan.endpoint());
        UnaryOperator<Optional<JobRow>> replace =
                found -> {
                    boolean readsThrough = requireReplaceable(found, request) || attaches;
                    JobRow job =
                            JobRoutes.create(
                                            caller,
                                            JobKind.MIGRATION,
                                            row,
                                            description,
                                            plan,
                                            readsThrough)
                                    .withRate(request.rate())
                                    .withProgress(startAfter(found, mode));
                    job =
                            found.isPresent()
                                    ? job.replacing(found.get())
                                    : Migration.first(
                                            store.metadata(), job, System.currentTimeMillis());
                    job = secrets.encrypt(job, request.source());
                    return Optional.of(attaches ? job.withLease(job.lease().next(STARTING)) : job);
                };
        JobRow started = store.compute(id, replace).orElseThrow();
        if (attaches) {
            // Neither clients nor the backfill may write before every gateway knows of the source.
            Thread.sleep(BucketCache.TTL);
            var _ =
                    store.update(
                            id,
                            job ->
                                    job.lease().equals(started.lease())
                                            ? job.withLease(job.lease().released())
                                            : job);
        }
        cluster.jobSignal().raise();
        return JobRoutes.view(store.metadata(), started);
    }

    /** The new run aborts the uploads that the previous one could not. */
    private static JobProgress startAfter(Optional<JobRow> previous, RunMode mode) {
        Map<String, String> uploads =
                previous.map(job -> new Migration(job).progress().uploads()).orElse(Map.of());
        var start = new MigrationProgress(Map.of(), "", MigrationTotals.ZERO, List.of(), uploads);
        return JobProgress.startingAt(Json.text(new MigrationJob.Position(mode, start)));
    }

    /**
     * Throws if a request cannot replace the previous job, and returns whether that reads through.
     */
    private static boolean requireReplaceable(
            Optional<JobRow> previous, MigrationApi.StartRequest request) {
        previous.ifPresent(JobStore::requireEnded);
        Optional<String> source =
                previous.map(Migration::new)
                        .filter(Migration::readsThrough)
                        .map(one -> one.plan().endpoint());
        if (source.isPresent() && !source.get().equals(request.source().endpoint())) {
            throw AdminException.conflict(
                    "%s reads through to %s, and can have no other source"
                            .formatted(request.bucket(), source.get()));
        }
        return source.isPresent();
    }

    private void prepareReadThrough(MigrationApi.StartRequest request)
            throws IOException, InterruptedException {
        String bucket = request.bucket();
        BucketId id = BucketRoutes.require(cluster.metadata(), bucket).bucket();
        if (!request.delete()
                && !cluster.metadata()
                        .versions(new VersionsQuery(id, "", "", "", null, 1))
                        .entries()
                        .isEmpty()) {
            throw AdminException.conflict(
                    "%s is not empty. A read-through shows the source's keys instead, so it needs --delete"
                            .formatted(bucket));
        }
        RunLedger ledger = new RunLedger(bucket, MigrationProgress.START, _ -> {}, _ -> {});
        ledger.target(LocalBucket.of(cluster.metadata(), cluster.jobSecrets().keys(), bucket));
        try (RawS3Client source = request.source().open();
                RawS3Client target = openTarget()) {
            if (id.toString()
                    .equals(
                            source.call(S3Request.of("HEAD", bucket, ""))
                                    .first(HeadBucket.ID_HEADER))) {
                throw AdminException.invalid("a bucket cannot read through to itself");
            }
            new BucketMigration(
                            source, bucket, target, bucket, RunMode.COPY, request.delete(), ledger)
                    .prepareReadThrough();
        } catch (IOException e) {
            throw AdminException.conflict(
                    "cannot read through to %s: %s".formatted(request.source(), e.getMessage()));
        }
    }

    private JobApi.Job detach(Caller caller, MigrationApi.DetachRequest request)
            throws IOException, InterruptedException {
        String bucket = request.bucket();
        Metadata metadata = cluster.metadata();
        JobRow job =
                metadata.job(JobKind.MIGRATION.id(bucket))
                        .orElseThrow(() ->
                                AdminException.notFound("there is no migration of " + bucket));
        if (!new Migration(job).readsThrough()) {
            throw AdminException.conflict(bucket + " does not read through to a source");
        }
        if (!job.state().hasEnded()) {
            throw AdminException.conflict(
                    "%s is not completely copied: wait. 'cyxcloud job cancel %s' gives up the remaining keys"
                            .formatted(bucket, job.id()));
        }
        var check =
                new MigrationApi.CheckRequest(
                        cluster.jobSecrets().decrypt(job, RemoteStore.class),
                        bucket,
                        request.quick() ? RunMode.VERIFY_METADATA : RunMode.VERIFY_CONTENT,
                        false,
                        job.rate(),
                        request.printFindings());
        return Jobs.of(cluster)
                .start(
                        caller,
                        MigrationApi.DETACH,
                        "Compare %s with %s, and detach it".formatted(bucket, check.source()),
                        progress ->
                                detachAfter(
                                        compare(metadata, check, progress),
                                        job,
                                        request.acceptedProblems()));
    }

    /** The source may have changed since any earlier run, so only a new comparison counts. */
    private Jobs.Outcome detachAfter(
            MigrationApi.Summary comparison, JobRow compared, long acceptedProblems)
            throws IOException, InterruptedException {
        long problems = comparison.totals().problems();
        boolean detaches = problems == 0 || problems == acceptedProblems;
        if (detaches) {
            var _ =
                    new JobStore(cluster.metadata())
                            .update(compared.id(), job -> detached(job, compared))
                            .orElseThrow(() -> AdminException.conflict("the bucket was deleted"));
        }
        return new Jobs.Outcome(
                "%s, with %s"
                        .formatted(
                                detaches ? "detached" : "not detached",
                                Plural.of(problems, "problem")),
                new MigrationApi.Detachment(detaches, comparison));
    }

    private static JobRow detached(JobRow job, JobRow compared) {
        Migration migration = new Migration(job);
        if (!job.spec().equals(compared.spec()) || !migration.readsThrough()) {
            throw AdminException.conflict(
                    job.id() + " was started again, cancelled or detached during the comparison");
        }
        return migration.detached(JobState.FINISHED);
    }

    private JobApi.Job check(Caller caller, MigrationApi.CheckRequest request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        admit(caller, request.source(), request.bucket());
        metadata.bucket(request.bucket()).ifPresent(MigrationRoutes::requireRootsBucket);
        String description =
                "%s %s against %s"
                        .formatted(
                                request.mode() == RunMode.DRY_RUN ? "Dry run of" : "Verify",
                                request.bucket(),
                                request.source());
        return Jobs.of(cluster)
                .start(
                        caller,
                        MigrationApi.CHECK,
                        description,
                        progress -> {
                            MigrationApi.Summary summary = compare(metadata, request, progress);
                            return new Jobs.Outcome(
                                    Plural.of(summary.totals().problems(), "problem"), summary);
                        });
    }

    private MigrationApi.Summary compare(
            Metadata metadata, MigrationApi.CheckRequest request, Jobs.Progress progress)
            throws IOException, InterruptedException {
        RunLedger ledger =
                new RunLedger(
                        request.bucket(),
                        MigrationProgress.START,
                        finding -> {
                            if (request.printFindings()) {
                                progress.print(Documents.toJson(finding).toString());
                            }
                        },
                        keyCount -> progress.set(keyCount, 0));
        ledger.limitRate(RateLimit.of(request.rate()));
        Migration.releaseCancelledClaims(metadata, request.bucket());
        ledger.target(LocalBucket.of(metadata, cluster.jobSecrets().keys(), request.bucket()));
        try (RawS3Client source = request.source().open();
                RawS3Client target = openTarget()) {

            new BucketMigration(
                            source,
                            request.bucket(),
                            target,
                            request.bucket(),
                            request.mode(),
                            request.delete(),
                            ledger)
                    .run();
        } catch (IOException e) {
            throw AdminException.unavailable(
                    "the comparison of %s is incomplete: %s"
                            .formatted(request.bucket(), e.getMessage()));
        }
        return new MigrationApi.Summary(ledger.progress().totals(), ledger.progress().findings());
    }
}
