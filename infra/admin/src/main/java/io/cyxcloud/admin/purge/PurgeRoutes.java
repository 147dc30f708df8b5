package io.cyxcloud.admin.purge;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.backup.purge.core.InstanceNames;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.purge.PurgeEvent.InstanceForgotten;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeEvent.LostWritesForgotten;
import io.cyxcloud.events.purge.PurgeEvent.PurgeRequested;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPurges;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.PurgeRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/** Implements the endpoints for purges. */
public final class PurgeRoutes {
    private final AdminCluster cluster;

    private PurgeRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        PurgeRoutes routes = new PurgeRoutes(cluster);
        return List.of(
                new Route<>(
                        PurgeApi.OBJECT,
                        request -> BucketRoutes.objectArn(request.bucket(), request.key()),
                        routes::purge),
                Route.of(PurgeApi.LIST, (_, _) -> routes.list()),
                Route.of(PurgeApi.COMPLETION, (_, ticket) -> routes.progress().completion(ticket)),
                Route.of(PurgeApi.COPIES, (_, _) -> routes.progress().copies(null)),
                Route.of(
                        PurgeApi.COMPLETE,
                        (caller, _) -> {
                            routes.progress().append(new PurgeRequested(caller.name()));
                            return None.VALUE;
                        }),
                Route.of(PurgeApi.FORGET, (_, instance) -> routes.forget(instance.name())));
    }

    private PurgeProgress progress() throws IOException, InterruptedException {
        return cluster.shared(
                PurgeProgress.class, () -> new PurgeProgress(cluster.config(), cluster.context()));
    }

    private CopyReport purge(Caller caller, PurgeApi.Request request)
            throws IOException, InterruptedException {
        List<DeletedBucket> deleted = cluster.metadata().deletedBucketsNamed(request.bucket());
        VersionName version = BucketRoutes.version(request.versionId());
        S3Permissions permissions = permissions(caller, request.bucket(), deleted);
        authorize(caller, permissions, request);
        if (request.purgeNow()) {
            caller.require(PurgeApi.COMPLETE.action(), "*");
        }
        BucketRow bucket = permissions.bucket();
        Migration.requireDetached(cluster.metadata(), bucket.name());
        String by = caller.requester(request.by());
        List<S3Permissions> reached = new ArrayList<>(List.of(permissions));
        for (DeletedBucket one : earlier(caller, bucket, deleted)) {
            reached.add(S3Permissions.ofDeleted(cluster, caller, one));
        }
        List<S3Permissions> related = new ArrayList<>();
        for (DeletedBucket one : DeletedRelatives.find(cluster.metadata(), reached)) {
            related.add(S3Permissions.ofDeleted(cluster, caller, one));
        }
        var relatives = new DeletedRelatives(cluster.metadata(), related, request.key());
        PurgeObject command =
                new PurgeObject(
                        new CommandId(UUID.randomUUID()),
                        bucket.bucket(),
                        request.key(),
                        version,
                        by,
                        request.bypassGovernance(),
                        caller.requestOrigin(bucket.name()),
                        relatives.purgeableBy(caller));
        execute(cluster.metadata(), command, reached, one -> authorize(caller, one, request));
        if (request.purgeNow()) {
            progress().append(new PurgeRequested(by));
        }
        CopyReport copies =
                progress()
                        .copies(new ObjectName(bucket.bucket(), request.key()))
                        .withRelatives(cluster.metadata(), bucket)
                        .withDeleted(relatives.holders(), relatives.purged());
        return caller.isAllowed(PurgeApi.COPIES.action(), "*")
                ? copies
                : copies.limitedTo(bucket.name());
    }

    /** Returns the permissions in the bucket that has a name, or else in the last that had it. */
    private S3Permissions permissions(Caller caller, String name, List<DeletedBucket> deleted)
            throws IOException, InterruptedException {
        return deleted.isEmpty() || cluster.metadata().bucket(name).isPresent()
                ? S3Permissions.of(cluster, caller, name)
                : S3Permissions.ofDeleted(
                        cluster,
                        caller,
                        Collections.max(
                                deleted, Comparator.comparingLong(DeletedBucket::deletedMs)));
    }

    /** Throws {@link AdminException} unless a purge is allowed in a live or deleted bucket. */
    static void authorize(Caller caller, S3Permissions permissions, PurgeApi.Request request) {
        String key = request.key();
        String arn = BucketRoutes.objectArn(request.bucket(), key);
        if (!caller.isAllowed(PurgeApi.OBJECT.action(), arn, permissions.bucket().owner())) {
            throw caller.denial(PurgeApi.OBJECT.action(), arn);
        }
        VersionName version = BucketRoutes.version(request.versionId());
        Action delete = Action.DELETE_OBJECT_VERSION;
        permissions.requireNotDenied(
                List.of(
                        RequiredPermission.onObject(Action.DELETE_OBJECT, key, null),
                        version == null
                                ? RequiredPermission.onEveryVersion(delete, key)
                                : RequiredPermission.onObject(delete, key, version.text())));
        if (request.bypassGovernance()
                && caller.origin() != Caller.Origin.CERTIFICATE
                && !permissions.allows(Action.BYPASS_GOVERNANCE_RETENTION, key)) {
            throw caller.denial("s3:BypassGovernanceRetention", arn);
        }
    }

    /**
     * Returns the deleted buckets that a purge reaches besides its own. An administrator of that
     * bucket has no say in what another account once had under its name.
     */
    static List<DeletedBucket> earlier(
            Caller caller, BucketRow bucket, List<DeletedBucket> deleted) {
        boolean reachesAll = caller.reachesAllAccounts("*");
        return deleted.stream()
                .filter(one -> !one.row().bucket().equals(bucket.bucket()))
                .filter(one -> reachesAll || one.row().owner().equals(bucket.owner()))
                .toList();
    }

    /**
     * Purges a key in a bucket, and in the deleted ones of its name, which can be undeleted. Each
     * is authorized in its turn: nobody can change the policy of a deleted bucket, so that must not
     * protect the objects of a later one.
     */
    static void execute(
            Metadata metadata,
            PurgeObject command,
            List<S3Permissions> buckets,
            Consumer<S3Permissions> authorize) {
        ObjectRejected refusal = null;
        boolean hasPurged = false;
        for (S3Permissions permissions : buckets) {
            try {
                authorize.accept(permissions);
            } catch (AdminException e) {
                throw AdminException.denied(
                        "%s, because an earlier bucket of this name refuses it: %s"
                                .formatted(
                                        hasPurged
                                                ? "the purge is incomplete"
                                                : "nothing was purged",
                                        e.getMessage()));
            }
            BucketRow one = permissions.bucket();
            if (!(metadata.pinnedTo(one).execute(command.withBucket(one.bucket()))
                    instanceof ObjectRejected rejected)) {
                hasPurged = true;
            } else if (!isUnknown(rejected)) {
                throw refused(
                        hasPurged
                                ? "an earlier bucket of this name was not purged"
                                : "nothing was purged",
                        rejected);
            } else if (refusal == null) {
                refusal = rejected;
            }
        }
        if (!hasPurged) {
            throw refused("nothing was purged", Objects.requireNonNull(refusal));
        }
    }

    private static AdminException refused(String result, ObjectRejected rejected) {
        return AdminException.conflict(
                "%s: %s: %s%s"
                        .formatted(result, rejected.reason(), rejected.detail(), advice(rejected)));
    }

    private static boolean isUnknown(ObjectRejected rejected) {
        return rejected.reason() == Rejection.NO_SUCH_KEY
                || rejected.reason() == Rejection.NO_SUCH_VERSION;
    }

    private static String advice(ObjectRejected rejected) {
        return isUnknown(rejected)
                ? ". If it has left the history window, 'cyxcloud purges --now --wait' removes what remains. If a deleted fork or source has it, purge it there"
                : "";
    }

    private PurgeApi.PendingList list() throws IOException, InterruptedException {
        PurgeProgress purges = progress();
        List<PurgesResponse> partitions = purges.pending(FindPurges.COUNT_MAX);
        PendingPurges summary = purges.summary(partitions, purges.state());
        List<PurgeRow> rows =
                partitions.stream()
                        .flatMap(one -> one.oldest().stream())
                        .sorted(Comparator.comparingLong(PurgeRow::atMs))
                        .toList();
        Map<BucketId, String> names =
                CopyReport.bucketNames(cluster.metadata(), rows.stream().map(PurgeRow::bucket));
        List<PurgeApi.Pending> oldest = new ArrayList<>();
        for (PurgeRow row : rows) {
            String bucket = Objects.requireNonNull(names.get(row.bucket()));
            oldest.add(new PurgeApi.Pending(row.atMs(), bucket, row.key(), row.requestedBy()));
        }
        return new PurgeApi.PendingList(
                summary.count(),
                summary.count() == 0 ? summary.waitingFor() : summary.cause(),
                oldest);
    }

    private None forget(String name) throws IOException, InterruptedException {
        PurgeProgress purges = progress();
        if (name.equals(RemnantReport.LOST_WRITES)) {
            if (!purges.state().waitingFor().contains(RemnantReport.LOST_WRITES_ADVICE)) {
                throw AdminException.notFound("no purge is waiting for lost writes");
            }
            purges.append(new LostWritesForgotten());
            return None.VALUE;
        }
        List<String> known =
                purges.state().instances().stream().map(InstanceReported::name).sorted().toList();
        List<String> chosen =
                known.stream()
                        .filter(one -> one.equals(name) || InstanceNames.shown(one).equals(name))
                        .toList();
        if (chosen.isEmpty()) {
            throw AdminException.notFound(
                    "no metadata instance is named %s: expected one of %s"
                            .formatted(name, known.stream().map(InstanceNames::shown).toList()));
        }
        for (String instance : chosen) {
            purges.append(new InstanceForgotten(instance));
        }
        return None.VALUE;
    }
}
