package io.cyxcloud.admin.replication;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.replication.ReplicationTarget;
import io.cyxcloud.jobs.replication.Scope;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.bucket.HeadBucket;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.replication.ReplicationConfiguration;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements the endpoints for replication. */
public final class ReplicationRoutes {

    private final AdminCluster cluster;

    private ReplicationRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        ReplicationRoutes routes = new ReplicationRoutes(cluster);
        return List.of(
                new Route<>(
                        ReplicationApi.ADD,
                        request -> PolicyRequest.arn(request.bucket()),
                        routes::add),
                new Route<>(
                        ReplicationApi.REMOVE,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> routes.remove(caller, request.bucket())),
                new Route<>(
                        ReplicationApi.RESYNC,
                        request -> PolicyRequest.arn(request.bucket()),
                        (_, request) -> routes.resync(request)));
    }

    private JobApi.Job add(Caller caller, ReplicationApi.AddTarget request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        BucketRow bucket = BucketRoutes.require(metadata, request.bucket());
        // Whoever chooses the target can read all that any later rule sends there.
        S3Permissions.of(cluster, caller, bucket).require(ReplicationConfiguration.reads(""));
        ObjectNames.checkBucket(request.targetBucket());
        Migration.requireDetached(metadata, bucket.name());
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
        var target =
                new ReplicationTarget(request.store().endpoint(), request.targetBucket(), keepsIds);
        JobRow job =
                JobRoutes.create(
                        caller,
                        JobKind.REPLICATION,
                        bucket,
                        "Replicate " + bucket.name(),
                        target,
                        false);
        JobRow started =
                new JobStore(metadata).start(cluster.jobSecrets().encrypt(job, request.store()));
        if (destination.isEmpty() && !request.withoutRules()) {
            BucketRoutes.configure(
                    metadata,
                    caller,
                    bucket,
                    BucketSetting.REPLICATION,
                    everything(request.targetBucket()));
        }
        return JobRoutes.view(metadata, started);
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
            if (id != null) {
                requireKeysAccount(remote, name);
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
                    "the cluster cannot read %s (%s). Check the endpoint, the region and the key pair"
                            .formatted(name, e.getMessage()));
        }
    }

    private static void requireKeysAccount(RemoteBucket remote, String name) throws IOException {
        remote.confineToRootsAccount();
        try {
            var _ = remote.client().call(remote.request("HEAD", ""));
        } catch (RejectedRequestException e) {
            if (e.status() != 403) {
                throw e;
            }
            throw AdminException.conflict(
                    name
                            + " belongs to another account. Use a key of that account, with s3:ListAllMyBuckets");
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

    private JobApi.Job remove(Caller caller, String name) throws IOException, InterruptedException {
        BucketRow bucket = BucketRoutes.require(cluster.metadata(), name);
        JobRow job =
                cluster.metadata()
                        .job(JobKind.REPLICATION.id(name))
                        .orElseThrow(() -> noTarget(name));
        BucketRoutes.configure(cluster.metadata(), caller, bucket, BucketSetting.REPLICATION, null);
        return JobRoutes.remove(cluster.metadata(), cluster.jobSignal(), job.id())
                .orElseThrow(() -> noTarget(name));
    }

    private JobApi.Job resync(ReplicationApi.Resync request)
            throws IOException, InterruptedException {
        return JobRoutes.view(
                cluster.metadata(),
                new JobStore(cluster.metadata())
                        .update(
                                JobKind.REPLICATION.id(request.bucket()),
                                job -> restarted(job, request.replicas()))
                        .orElseThrow(() -> noTarget(request.bucket())));
    }

    private static JobRow restarted(JobRow job, boolean replicas) {
        if (replicas && !ReplicationTarget.of(job).keepsIds()) {
            throw AdminException.invalid("replicas can be sent only to a CyxCloud bucket");
        }
        var scan = ReplicationTarget.Scan.start(replicas ? Scope.REPLICAS : Scope.DELIVERED);
        return job.withProgress(JobProgress.startingAt(Json.text(scan))).replacing(job);
    }

    private static AdminException noTarget(String bucket) {
        return AdminException.notFound(bucket + " has no replication target");
    }
}
