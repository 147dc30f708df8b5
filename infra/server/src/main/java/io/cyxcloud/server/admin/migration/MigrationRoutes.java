package io.cyxcloud.server.admin.migration;

import io.cyxcloud.events.query.VersionsQuery;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.s3.bucket.HeadBucket;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Caller;
import io.cyxcloud.server.admin.api.Documents;
import io.cyxcloud.server.admin.api.Route;
import io.cyxcloud.server.admin.bucket.BucketRoutes;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.admin.job.Jobs;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.migration.BucketMigration;
import io.cyxcloud.server.migration.MigrationStore;
import io.cyxcloud.server.migration.MigrationWorker;
import io.cyxcloud.server.migration.RemoteStore;
import io.cyxcloud.server.migration.RunLedger;
import io.cyxcloud.server.migration.core.Migration;
import io.cyxcloud.server.migration.core.MigrationProgress;
import io.cyxcloud.server.migration.core.MigrationTotals;
import io.cyxcloud.server.migration.core.RunMode;
import io.cyxcloud.server.s3client.http.RawS3Client;
import io.cyxcloud.server.s3client.http.S3Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Implements the endpoints for migrations. */
public final class MigrationRoutes {
    private static final int PAGE_MAX = 100;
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
                Route.of(MigrationApi.DETACH, (_, request) -> routes.detach(request.bucket())),
                Route.of(MigrationApi.UPDATE, (_, request) -> routes.update(request)),
                Route.of(
                        MigrationApi.GET,
                        (_, request) ->
                                status(
                                        request.bucket(),
                                        routes.worker().store().read(request.bucket()))),
                Route.of(MigrationApi.LIST, (_, request) -> routes.list(request)));
    }

    private MigrationWorker worker() throws IOException, InterruptedException {
        return cluster.shared(
                MigrationWorker.class,
                () -> {
                    throw AdminException.conflict("only a console runs migrations; use --endpoint");
                });
    }

    private static MigrationApi.SourceBuckets sourceBuckets(RemoteStore source) {
        List<String> names = new ArrayList<>();
        try (RawS3Client client = source.open()) {
            String token = null;
            do {
                XmlElement page =
                        client.readXml(
                                S3Request.of("GET", "", "").with("continuation-token", token));
                int countBefore = names.size();
                page.all("Buckets")
                        .forEach(list ->
                                list.all("Bucket")
                                        .forEach(one ->
                                                names.add(
                                                        Objects.toString(
                                                                one.childText("Name"), ""))));
                token = Objects.toString(page.childText("ContinuationToken"), "");
                if (!token.isEmpty()
                        && (names.size() == countBefore || names.size() > SOURCE_BUCKETS_MAX)) {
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
                "the console cannot list %s at %s: %s. Check the endpoint, the region and the key pair"
                        .formatted(subject, source, cause.getMessage()));
    }

    /** The run acts as root, so the caller must be trusted with all of the bucket's objects. */
    private static void admit(Caller caller, RemoteStore source, String bucket) {
        caller.require("cyx:ImportObject", BucketRoutes.objectArn(bucket, "*"));
        try (RawS3Client client = source.open()) {
            BucketMigration.probe(client, bucket);
        } catch (IOException e) {
            throw unreadable(source, bucket, e);
        }
    }

    private MigrationApi.Status start(Caller caller, MigrationApi.StartRequest request)
            throws IOException, InterruptedException {
        MigrationWorker worker = worker();
        String bucket = request.bucket();
        admit(caller, request.source(), bucket);
        RunMode mode = Objects.requireNonNullElse(request.mode(), RunMode.COPY);
        if (mode != RunMode.COPY) {
            var _ = BucketRoutes.require(cluster.metadata(), bucket);
        } else if (cluster.metadata().bucket(bucket).isEmpty()) {
            try (RawS3Client target = worker.openTarget()) {
                var _ = target.call(S3Request.of("PUT", bucket, ""));
            } catch (IOException e) {
                throw AdminException.conflict(
                        "cannot create the bucket %s: %s".formatted(bucket, e.getMessage()));
            }
        }
        Optional<Migration> previous = worker.store().read(bucket);
        requireReplaceable(previous, request);
        boolean wasAttached = previous.filter(Migration::readThrough).isPresent();
        boolean attaches = request.readThrough() && !wasAttached;
        if (attaches) {
            prepareReadThrough(worker, request);
        }
        String encrypted = worker.store().encrypt(bucket, request.source());
        Optional<Migration> started =
                worker.store()
                        .update(
                                bucket,
                                found -> {
                                    requireReplaceable(found, request);
                                    // The new run aborts the uploads that the previous one could
                                    // not.
                                    var progress =
                                            new MigrationProgress(
                                                    Map.of(),
                                                    "",
                                                    MigrationTotals.ZERO,
                                                    List.of(),
                                                    found.map(one -> one.progress().uploads())
                                                            .orElse(Map.of()));
                                    return Optional.of(
                                            new Migration(
                                                    request.source().endpoint(),
                                                    encrypted,
                                                    request.delete(),
                                                    request.rate(),
                                                    JobState.RUNNING,
                                                    "",
                                                    attaches ? STARTING : "",
                                                    System.currentTimeMillis(),
                                                    progress,
                                                    attaches
                                                            || found.filter(Migration::readThrough)
                                                                    .isPresent(),
                                                    mode));
                                });
        if (attaches) {
            // Neither clients nor the backfill may write before every gateway knows of the source.
            Thread.sleep(BucketCache.TTL);
            var _ =
                    worker.store()
                            .update(
                                    bucket,
                                    found ->
                                            found.filter(one -> one.lease().equals(STARTING))
                                                    .map(one ->
                                                            one.withProgress(
                                                                    "",
                                                                    one.updatedMs(),
                                                                    one.progress())));
        }
        worker.wake();
        return status(bucket, started);
    }

    private static void requireReplaceable(
            Optional<Migration> found, MigrationApi.StartRequest request) {
        String bucket = request.bucket();
        if (found.filter(one -> !one.state().hasEnded()).isPresent()) {
            throw AdminException.conflict(
                    "%s is already being migrated: see 'cyxcloud migrate status', and resume or cancel it"
                            .formatted(bucket));
        }
        if (found.filter(
                        one ->
                                one.readThrough()
                                        && !one.endpoint().equals(request.source().endpoint()))
                .isPresent()) {
            throw AdminException.conflict(
                    "%s reads through to %s, and can have no other source"
                            .formatted(bucket, found.orElseThrow().endpoint()));
        }
    }

    private void prepareReadThrough(MigrationWorker worker, MigrationApi.StartRequest request)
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
        try (RawS3Client source = request.source().open();
                RawS3Client target = worker.openTarget()) {
            if (id.toString()
                    .equals(
                            source.call(S3Request.of("HEAD", bucket, ""))
                                    .first(HeadBucket.ID_HEADER))) {
                throw AdminException.invalid("a bucket cannot read through to itself");
            }
            new BucketMigration(
                            source,
                            bucket,
                            target,
                            bucket,
                            RunMode.COPY,
                            request.delete(),
                            new RunLedger(bucket, MigrationProgress.START, _ -> {}, _ -> {}))
                    .prepareReadThrough();
        } catch (IOException e) {
            throw AdminException.conflict(
                    "cannot read through to %s: %s".formatted(request.source(), e.getMessage()));
        }
    }

    private MigrationApi.Status detach(String bucket) throws IOException, InterruptedException {
        return status(
                bucket,
                worker().store()
                        .update(
                                bucket,
                                found ->
                                        found.map(one -> {
                                            if (!one.hasCopiedAll()) {
                                                throw AdminException.conflict(
                                                        "%s is not completely copied: wait, or correct the problems and start again. 'cyxcloud migrate cancel' gives up the remaining keys"
                                                                .formatted(bucket));
                                            }
                                            return one.detached(JobState.FINISHED);
                                        })));
    }

    private JobApi.Job check(Caller caller, MigrationApi.CheckRequest request)
            throws IOException, InterruptedException {
        MigrationWorker worker = worker();
        admit(caller, request.source(), request.bucket());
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
                        progress -> compare(worker, request, progress));
    }

    private static Jobs.Outcome compare(
            MigrationWorker worker, MigrationApi.CheckRequest request, Jobs.Progress progress) {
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
        ledger.limitRate(request.rate());
        ledger.skip(worker.store().claims(request.bucket()));
        ledger.readThrough(
                worker.store().read(request.bucket()).filter(Migration::readThrough).isPresent());
        try (RawS3Client source = request.source().open();
                RawS3Client target = worker.openTarget()) {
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
        MigrationApi.Summary summary = summary(ledger.progress());
        return new Jobs.Outcome(summary.totals().problems() + " problems", summary);
    }

    private MigrationApi.Status update(MigrationApi.UpdateRequest request)
            throws IOException, InterruptedException {
        Optional<Migration> updated =
                worker().store()
                        .update(request.bucket(), found -> found.map(one -> updated(one, request)));
        worker().wake();
        return status(request.bucket(), updated);
    }

    private static Migration updated(Migration migration, MigrationApi.UpdateRequest request) {
        if (migration.readThrough()
                && request.state() == JobState.CANCELLED
                && (migration.mode() == RunMode.COPY || migration.state().hasEnded())) {
            return migration.detached(JobState.CANCELLED);
        }
        if (migration.state().hasEnded()) {
            throw AdminException.conflict(
                    "the migration of %s has ended; start another to copy the difference"
                            .formatted(request.bucket()));
        }
        return migration
                .withRate(Objects.requireNonNullElse(request.rate(), migration.bytesPerSecondMax()))
                .withState(Objects.requireNonNullElse(request.state(), migration.state()), "");
    }

    private MigrationApi.StatusPage list(MigrationApi.PageRequest request)
            throws IOException, InterruptedException {
        MigrationStore store = worker().store();
        List<String> buckets = store.buckets(Objects.toString(request.after(), ""), PAGE_MAX);
        return new MigrationApi.StatusPage(
                buckets.stream()
                        .flatMap(bucket ->
                                store
                                        .read(bucket)
                                        .map(one -> status(bucket, Optional.of(one)))
                                        .stream())
                        .toList(),
                buckets.size() == PAGE_MAX ? buckets.getLast() : null);
    }

    private static MigrationApi.Status status(String bucket, Optional<Migration> found) {
        Migration one =
                found.orElseThrow(
                        () -> AdminException.notFound("there is no migration of " + bucket));
        return new MigrationApi.Status(
                bucket,
                one.endpoint(),
                one.state(),
                one.isLeased(System.currentTimeMillis()),
                one.message(),
                one.bytesPerSecondMax(),
                one.updatedMs(),
                summary(one.progress()),
                one.readThrough(),
                one.mode());
    }

    private static MigrationApi.Summary summary(MigrationProgress progress) {
        return new MigrationApi.Summary(progress.totals(), progress.findings());
    }
}
