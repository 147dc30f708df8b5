package io.cyxcloud.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.status.TrafficHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for status, disks, machines and the log. A {@code report} is the response as text.
 */
public final class ClusterApi {
    /** With {@code asOf} (Unix ms), the response has only the disks at that time. */
    public record StatusQuery(@Nullable Long asOf) {}

    public record StatusText(int exitStatus, JsonNode status, String report) {}

    public record Rows(List<JsonNode> rows, String report) {}

    public record DiskName(String disk) {}

    public enum DrainState {
        NONE,
        DRAINING,
        OFFLINE,
        REMOVED
    }

    /** A disk. {@code progress} describes its drain, and is complete once {@code counted}. */
    public record DiskDetail(
            JsonNode disk,
            String health,
            DrainState drain,
            boolean counted,
            String progress,
            String report) {}

    /** The {@code unused} storage classes need not fit on the remaining disks. */
    public record Drain(String disk, List<String> unused) {}

    public record Replace(String disk, String successor, List<String> unused) {}

    /** The duration is a value such as {@code 30m}, at most {@code 7d}. */
    public record Maintenance(String disk, String duration) {}

    public record Balance(JsonNode balance, String report) {}

    public record Machines(List<MachineReport> machines) {}

    /** A machine, such as {@code m2}, or a disk, such as {@code m2-d1}. */
    public record MemberName(String name) {}

    public record MemberDrain(String name, List<String> unused) {}

    public record MemberState(List<String> disks, boolean draining, boolean holdsLog) {}

    public record Removal(String name, boolean lost) {}

    /** Says what is left to do; empty if the keys and metadata were deleted. */
    public record Removed(String nextStep) {}

    /** How long the token is valid, such as {@code 1h}. */
    public record Invitation(String expires) {}

    public record JoinCommand(String token, String command) {}

    public record LogStatus(JsonNode log, boolean failing, String report) {}

    /** The job waits for an hour by default. The request stays in effect if it ends earlier. */
    public record Checkpoint(boolean truncate, @Nullable Integer timeoutSeconds) {}

    public static final Endpoint<StatusQuery, JsonNode> STATUS =
            Endpoint.get(
                    "getStatus",
                    "/status",
                    "admin:GetStatus",
                    StatusQuery.class,
                    JsonNode.class,
                    "Return the state, the reasons for it, disks, redundancy, repairs and active alerts.");
    public static final Endpoint<None, StatusText> STATUS_REPORT =
            Endpoint.get(
                    "getStatusReport",
                    "/status/report",
                    "admin:GetStatus",
                    None.class,
                    StatusText.class,
                    "Read the status now, as data and as text.");
    public static final Endpoint<None, JsonNode> SERIES =
            Endpoint.get(
                    "getStatusSeries",
                    "/status/series",
                    "admin:GetStatus",
                    None.class,
                    JsonNode.class,
                    "Return the last hour of this console's samples, one array per measure.");
    public static final Endpoint<None, TrafficHistory.TrafficSeries> TRAFFIC =
            Endpoint.get(
                    "getTraffic",
                    "/traffic",
                    "admin:GetStatus",
                    None.class,
                    TrafficHistory.TrafficSeries.class,
                    "Return the last hour of S3 requests, errors and bytes per second, and their latency.");
    public static final Endpoint<None, TrafficHistory.Busiest> BUSIEST =
            Endpoint.get(
                    "listBusiest",
                    "/traffic/busiest",
                    "admin:ListEvents",
                    None.class,
                    TrafficHistory.Busiest.class,
                    "List the busiest buckets and users of the last hour.");
    public static final Endpoint<None, CapacityForecast> FORECAST =
            Endpoint.get(
                    "getCapacityForecast",
                    "/status/forecast",
                    "admin:GetStatus",
                    None.class,
                    CapacityForecast.class,
                    "Estimate when the disks are full, from a week of their heartbeats.");
    public static final Endpoint<None, Rows> CLASSES =
            Endpoint.get(
                    "listStorageClasses",
                    "/classes",
                    "admin:GetStatus",
                    None.class,
                    Rows.class,
                    "List the storage classes and the failures that they tolerate.");
    public static final Endpoint<None, Rows> DISKS =
            Endpoint.get(
                    "listDisks",
                    "/disks",
                    "admin:GetStatus",
                    None.class,
                    Rows.class,
                    "List the disks.");
    public static final Endpoint<DiskName, DiskDetail> DISK =
            Endpoint.get(
                    "getDisk",
                    "/disks/show",
                    "admin:GetStatus",
                    DiskName.class,
                    DiskDetail.class,
                    "Return a disk and the progress of its drain.");
    public static final Endpoint<Drain, None> DRAIN_DISK =
            Endpoint.post(
                    "drainDisk",
                    "/disks/drain",
                    "admin:DrainDisk",
                    Drain.class,
                    None.class,
                    "Start to copy a disk's shards to other disks.");
    public static final Endpoint<Replace, None> REPLACE_DISK =
            Endpoint.post(
                    "replaceDisk",
                    "/disks/replace",
                    "admin:ReplaceDisk",
                    Replace.class,
                    None.class,
                    "Start to move a disk's shards to a successor. The cluster then removes the disk.");
    public static final Endpoint<DiskName, None> CANCEL_DISK_DRAIN =
            Endpoint.post(
                    "cancelDiskDrain",
                    "/disks/cancel-drain",
                    "admin:DrainDisk",
                    DiskName.class,
                    None.class,
                    "Return a draining or offline disk to service.");
    public static final Endpoint<Maintenance, None> START_MAINTENANCE =
            Endpoint.post(
                    "startMaintenance",
                    "/disks/start-maintenance",
                    "admin:SetMaintenance",
                    Maintenance.class,
                    None.class,
                    "Suspend the rebuilding of a disk's shards while it is down.");
    public static final Endpoint<DiskName, None> END_MAINTENANCE =
            Endpoint.post(
                    "endMaintenance",
                    "/disks/end-maintenance",
                    "admin:SetMaintenance",
                    DiskName.class,
                    None.class,
                    "End a disk's maintenance.");
    public static final Endpoint<DiskName, None> REMOVE_DISK =
            Endpoint.post(
                    "removeDisk",
                    "/disks/remove",
                    "admin:RemoveDisk",
                    DiskName.class,
                    None.class,
                    "Remove an offline or failed disk.");
    public static final Endpoint<None, Balance> REBALANCE =
            Endpoint.get(
                    "getRebalance",
                    "/rebalance",
                    "admin:GetStatus",
                    None.class,
                    Balance.class,
                    "Return the utilization of the disks, and whether rebalancing is paused.");
    public static final Endpoint<None, None> PAUSE_REBALANCE =
            Endpoint.post(
                    "pauseRebalance",
                    "/rebalance/pause",
                    "admin:SetRebalance",
                    None.class,
                    None.class,
                    "Stop scheduling shard moves.");
    public static final Endpoint<None, None> RESUME_REBALANCE =
            Endpoint.post(
                    "resumeRebalance",
                    "/rebalance/resume",
                    "admin:SetRebalance",
                    None.class,
                    None.class,
                    "Resume rebalancing.");
    public static final Endpoint<None, Machines> MACHINES =
            Endpoint.get(
                    "listMachines",
                    "/machines",
                    "admin:GetStatus",
                    None.class,
                    Machines.class,
                    "List the machines and disks of a cluster of servers.");
    public static final Endpoint<MemberName, MemberState> MACHINE =
            Endpoint.get(
                    "getMachine",
                    "/machines/show",
                    "admin:GetStatus",
                    MemberName.class,
                    MemberState.class,
                    "Return the drain state of a machine or disk.");
    public static final Endpoint<Removal, None> CHECK_REMOVAL =
            Endpoint.get(
                    "checkMachineRemoval",
                    "/machines/check-removal",
                    "admin:GetStatus",
                    Removal.class,
                    None.class,
                    "Fail with the reason if a machine or disk cannot be removed.");
    public static final Endpoint<MemberDrain, MemberState> DRAIN_MACHINE =
            Endpoint.post(
                    "drainMachine",
                    "/machines/drain",
                    "admin:DrainMachine",
                    MemberDrain.class,
                    MemberState.class,
                    "Start to move the shards and log replicas off a machine or disk. It can be repeated.");
    public static final Endpoint<MemberName, None> CANCEL_MACHINE_DRAIN =
            Endpoint.post(
                    "cancelMachineDrain",
                    "/machines/cancel-drain",
                    "admin:DrainMachine",
                    MemberName.class,
                    None.class,
                    "Return a machine or disk to service.");
    public static final Endpoint<Removal, Removed> REMOVE_MACHINE =
            Endpoint.post(
                    "removeMachine",
                    "/machines/remove",
                    "admin:RemoveMachine",
                    Removal.class,
                    Removed.class,
                    "Remove a drained or lost machine or disk for good.");
    public static final Endpoint<Invitation, JoinCommand> JOIN_TOKEN =
            Endpoint.post(
                    "createJoinToken",
                    "/machines/join-token",
                    "admin:CreateJoinToken",
                    Invitation.class,
                    JoinCommand.class,
                    "Create a token for one new machine. Its holder receives the cluster's keys.");
    public static final Endpoint<None, LogStatus> LOG =
            Endpoint.get(
                    "getLogStatus",
                    "/log",
                    "admin:GetStatus",
                    None.class,
                    LogStatus.class,
                    "Return the size of the log, the newest checkpoint and the recovery point.");
    public static final Endpoint<Checkpoint, JobApi.Job> CHECKPOINT =
            Endpoint.post(
                    "requestCheckpoint",
                    "/log/checkpoint",
                    "admin:CreateCheckpoint",
                    Checkpoint.class,
                    JobApi.Job.class,
                    "Request a checkpoint of the metadata. The job prints its stages, and its result is the log's status.");

    private ClusterApi() {}
}
