package io.cyxcloud.admin.replication;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.jobs.migration.RemoteStore;

/** The endpoints for replication. Each target has a job, which shows its recovery point. */
public final class ReplicationApi {
    /**
     * Unless {@code withoutRules} is set, a bucket without rules gets one that replicates
     * everything.
     */
    public record AddTarget(
            String bucket, RemoteStore store, String targetBucket, boolean withoutRules) {}

    public record TargetName(String bucket) {}

    /** A resync skips replicas unless {@code replicas} is set. */
    public record Resync(String bucket, boolean replicas) {}

    public static final Endpoint<AddTarget, JobApi.Job> ADD =
            Endpoint.post(
                    "addReplicationTarget",
                    "/replication/add",
                    "admin:SetReplicationTarget",
                    AddTarget.class,
                    JobApi.Job.class,
                    "Register or replace a bucket's target. The caller can then read all of the bucket there.");
    public static final Endpoint<TargetName, JobApi.Job> REMOVE =
            Endpoint.post(
                    "removeReplicationTarget",
                    "/replication/remove",
                    "admin:SetReplicationTarget",
                    TargetName.class,
                    JobApi.Job.class,
                    "Remove a bucket's target and rules. The replicas stay.");
    public static final Endpoint<Resync, JobApi.Job> RESYNC =
            Endpoint.post(
                    "resyncReplication",
                    "/replication/resync",
                    "admin:UpdateReplication",
                    Resync.class,
                    JobApi.Job.class,
                    "Compare every version with the target, and send those that it lacks.");

    private ReplicationApi() {}
}
