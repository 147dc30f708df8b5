package io.cyxcloud.server.admin.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.bucket.HeadBucket;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.api.Route;
import io.cyxcloud.server.admin.bucket.BucketRoutes;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.migration.MigrationStore;
import io.cyxcloud.server.migration.RemoteBucket;
import io.cyxcloud.server.replication.ReplicationProgress;
import io.cyxcloud.server.replication.ReplicationTarget;
import io.cyxcloud.server.replication.ReplicationWorker;
import io.cyxcloud.server.replication.Scope;
import io.cyxcloud.server.s3client.http.RawS3Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Implements the endpoints for replication. */
public final class ReplicationRoutes {
    private static final int PAGE_MAX = 100;

    private final AdminCluster cluster;

    private ReplicationRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        ReplicationRoutes routes = new ReplicationRoutes(cluster);
        return List.of(
                Route.of(ReplicationApi.ADD, (_, request) -> routes.add(request)),
                Route.of(ReplicationApi.REMOVE, (_, request) -> routes.remove(request.bucket())),
                Route.of(ReplicationApi.UPDATE, (_, request) -> routes.update(request)),
                Route.of(ReplicationApi.LIST, (_, request) -> routes.list(request)));
    }

    private ReplicationWorker worker() throws IOException, InterruptedException {
        return cluster.shared(
                ReplicationWorker.class,
                () -> {
                    throw AdminException.conflict(
                            "only a console runs replication; use --endpoint");
                });
    }

    private ReplicationProgress add(ReplicationApi.AddTarget request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        BucketRow bucket = BucketRoutes.require(metadata, request.bucket());
        ObjectNames.checkBucket(request.targetBucket());
        MigrationStore.requireDetached(metadata, bucket.name());
        if (bucket.rules().versioning() != BucketVersioning.ENABLED) {
            throw AdminException.conflict("enable versioning on " + bucket.name() + " first");
        }
        if (request.store().sessionToken() != null) {
            throw AdminException.invalid(
                    "temporary credentials would expire; use an access key of the target");
        }
        Optional<String> destination =
                metadata.setting(bucket.name(), BucketSetting.REPLICATION)
                        .map(rules -> ReplicationRules.parse(rules.document().toArray()).bucket());
        if (!destination.orElse(request.targetBucket()).equals(request.targetBucket())) {
            throw AdminException.conflict(
                    "the rules of %s name the destination %s; remove its target first"
                            .formatted(bucket.name(), destination.orElseThrow()));
        }
        boolean keepsIds = inspect(bucket, request);
        // The target may have been replaced under its old address, so nothing is assumed to be
        // there.
        var target =
                new ReplicationTarget(
                        request.store().endpoint(),
                        request.targetBucket(),
                        worker().encrypt(bucket.name(), request.store()),
                        keepsIds,
                        false,
                        0,
                        ReplicationTarget.Scan.start(Scope.DELIVERED),
                        "");
        var _ =
                ReplicationTarget.store(metadata)
                        .update(
                                bucket.name(),
                                found ->
                                        Optional.of(
                                                found.map(old ->
                                                                target.withControls(
                                                                        old.paused(), old.rate()))
                                                        .orElse(target)));
        if (destination.isEmpty() && !request.withoutRules()) {
            SettingStore.write(
                    metadata,
                    bucket,
                    BucketSetting.REPLICATION,
                    everything(request.targetBucket()));
        }
        return changed(bucket);
    }

    /** Checks the target, and returns whether it is a CyxCloud bucket. */
    private static boolean inspect(BucketRow bucket, ReplicationApi.AddTarget request) {
        String name = request.store() + "/" + request.targetBucket();
        try (RawS3Client client = request.store().open()) {
            RemoteBucket remote = new RemoteBucket(client, request.targetBucket(), true, false);
            var _ = remote.page("", Map.of(), 1);
            String id = client.call(remote.request("HEAD", "")).first(HeadBucket.ID_HEADER);
            if (bucket.bucket().toString().equals(id)) {
                throw AdminException.invalid("a bucket cannot be its own target");
            }
            if (!remote.isVersioningEnabled()) {
                throw AdminException.conflict("enable versioning on " + name + " first");
            }
            if (bucket.rules().objectLock()
                    && !RemoteBucket.inspect(client, request.targetBucket()).locked()) {
                throw AdminException.conflict("enable Object Lock on " + name + " first");
            }
            return id != null;
        } catch (IOException e) {
            throw AdminException.conflict(
                    "the console cannot read %s: %s. Check the endpoint, the region and the key pair"
                            .formatted(name, e.getMessage()));
        }
    }

    private static Bytes everything(String target) {
        XmlWriter xml =
                XmlWriter.document("ReplicationConfiguration")
                        .text("Role", "")
                        .open("Rule")
                        .text("ID", "everything")
                        .text("Priority", 1)
                        .text("Status", "Enabled");
        xml.open("Filter").text("Prefix", "").close();
        xml.open("DeleteMarkerReplication").text("Status", "Enabled").close();
        xml.open("ExistingObjectReplication").text("Status", "Enabled").close();
        xml.open("Destination").text("Bucket", PolicyRequest.arn(target)).close();
        return Bytes.copyOf(xml.close().finish().getBytes(StandardCharsets.UTF_8));
    }

    private None remove(String name) throws IOException, InterruptedException {
        BucketRow bucket = BucketRoutes.require(cluster.metadata(), name);
        var _ = changed(bucket); // Throws if there is no target.
        SettingStore.write(cluster.metadata(), bucket, BucketSetting.REPLICATION, null);
        SettingStore.write(cluster.metadata(), bucket, BucketSetting.REPLICATION_TARGET, null);
        return None.VALUE;
    }

    private ReplicationProgress update(ReplicationApi.UpdateTarget request)
            throws IOException, InterruptedException {
        if (request.replicas()
                && ReplicationTarget.store(cluster.metadata())
                        .read(request.bucket())
                        .filter(one -> !one.keepsIds())
                        .isPresent()) {
            throw AdminException.invalid("replicas can be sent only to a CyxCloud bucket");
        }
        var _ =
                ReplicationTarget.store(cluster.metadata())
                        .update(request.bucket(), found -> found.map(one -> updated(one, request)));
        return changed(BucketRoutes.require(cluster.metadata(), request.bucket()));
    }

    private static ReplicationTarget updated(
            ReplicationTarget target, ReplicationApi.UpdateTarget request) {
        ReplicationTarget next =
                target.withControls(
                        Objects.requireNonNullElse(request.paused(), target.paused()),
                        Objects.requireNonNullElse(request.rate(), target.rate()));
        return request.resync()
                ? next.withProgress(
                        ReplicationTarget.Scan.start(
                                request.replicas() ? Scope.REPLICAS : Scope.DELIVERED),
                        "")
                : next;
    }

    private ReplicationProgress changed(BucketRow bucket) throws IOException, InterruptedException {
        worker().wake();
        return ReplicationProgress.read(cluster.metadata(), bucket)
                .orElseThrow(() ->
                        AdminException.notFound(bucket.name() + " has no replication target"));
    }

    private ReplicationApi.Targets list(ReplicationApi.TargetsRequest request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        List<BucketRow> buckets =
                ReplicationTarget.buckets(metadata, Objects.toString(request.after(), ""))
                        .limit(PAGE_MAX)
                        .toList();
        return new ReplicationApi.Targets(
                buckets.stream()
                        .flatMap(one -> ReplicationProgress.read(metadata, one).stream())
                        .toList(),
                buckets.size() == PAGE_MAX ? buckets.getLast().name() : null);
    }
}
