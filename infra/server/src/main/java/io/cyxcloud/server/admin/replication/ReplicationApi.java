package io.cyxcloud.server.admin.replication;

import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.migration.MigrationApi;
import io.cyxcloud.server.migration.RemoteStore;
import io.cyxcloud.server.replication.ReplicationProgress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints for replication. A rate is in bytes per second, and 0 is no limit. */
public final class ReplicationApi {
    /**
     * Unless {@code withoutRules} is set, a bucket without rules gets one that replicates
     * everything.
     */
    public record AddTarget(
            String bucket, RemoteStore store, String targetBucket, boolean withoutRules) {}

    public record TargetName(String bucket) {}

    /**
     * An absent field keeps its value. A resync skips replicas unless {@code replicas} is set. With
     * {@code resync}, every version is compared with the target.
     */
    public record UpdateTarget(
            String bucket,
            @Nullable Boolean paused,
            @Nullable Long rate,
            boolean resync,
            boolean replicas) {
        public UpdateTarget {
            if (replicas && !resync) {
                throw AdminException.invalid("replicas: only with resync");
            }
            MigrationApi.checkRate(rate == null ? 0 : rate);
        }
    }

    public record TargetsRequest(@Nullable String after) {}

    public record Targets(List<ReplicationProgress> targets, @Nullable String next) {}

    public static final Endpoint<AddTarget, ReplicationProgress> ADD =
            Endpoint.post(
                    "addReplicationTarget",
                    "/replication/add",
                    "admin:SetReplicationTarget",
                    AddTarget.class,
                    ReplicationProgress.class,
                    "Register or replace a bucket's target. The caller can then read all of the bucket there.");
    public static final Endpoint<TargetName, None> REMOVE =
            Endpoint.post(
                    "removeReplicationTarget",
                    "/replication/remove",
                    "admin:SetReplicationTarget",
                    TargetName.class,
                    None.class,
                    "Remove a bucket's target and rules. The replicas stay.");
    public static final Endpoint<UpdateTarget, ReplicationProgress> UPDATE =
            Endpoint.post(
                    "updateReplication",
                    "/replication/update",
                    "admin:UpdateReplication",
                    UpdateTarget.class,
                    ReplicationProgress.class,
                    "Pause, resume, throttle or resynchronize a replication.");
    public static final Endpoint<TargetsRequest, Targets> LIST =
            Endpoint.get(
                    "listReplication",
                    "/replication",
                    "admin:ListReplication",
                    TargetsRequest.class,
                    Targets.class,
                    "List a page of the targets, with their recovery points.");

    private ReplicationApi() {}
}
