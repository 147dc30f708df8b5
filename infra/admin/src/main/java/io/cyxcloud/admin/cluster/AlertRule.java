package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.integrity.Alert;
import java.util.ArrayList;
import java.util.List;

/**
 * The shipped Prometheus rules that can be evaluated on one cluster status, without their delay.
 * Pure.
 */
enum AlertRule {
    DATA_UNREADABLE(
            "CyxCloudDataUnreadable",
            "page",
            "More disks are unavailable than the storage class tolerates. Find them with `./cyxcloud machine --disks` and bring them back; their shards become available immediately. Do not remove or wipe disks. `./cyxcloud verify` lists the data that remains unreadable."),
    DATA_AT_RISK(
            "CyxCloudDataAtRisk",
            "page",
            "These chunks have the highest repair priority. Check progress with `./cyxcloud status`. If no repair is running, no disk can accept the shards. Restore failed disks or add disks."),
    REDUNDANCY_REDUCED(
            "CyxCloudRedundancyReduced",
            "ticket",
            "If a failed disk does not return within repair.grace, its shards are rebuilt on other disks. After an hour, either the backlog is large (the count is falling and CyxCloudRepairFails is not firing) or there is no spare disk. A cluster needs one more disk than its widest storage class has shards. The class BACKUP counts unreadable files of the log's backup or archive, which `./cyxcloud verify` lists."),
    UNAVAILABLE(
            "CyxCloudUnavailable",
            "page",
            "`./cyxcloud status` lists the causes, most severe first. If the command fails, check the brokers and then metadata. /readyz on each process's metrics port reports why the process is not ready."),
    NEEDS_OPERATOR(
            "CyxCloudNeedsOperator",
            "page",
            "`./cyxcloud status` describes the condition and names the command that resolves it."),
    REPLICATION_NEEDS_OPERATOR(
            "CyxCloudReplicationNeedsOperator",
            "ticket",
            "`./cyxcloud job replication` shows the failure and lists the exceptions."),
    LOG_BACKUP_BEHIND(
            "CyxCloudLogBackupBehind",
            "ticket",
            "`./cyxcloud log` shows the failure. Until it ends, the log grows, and losing all brokers loses the changes since the recovery point. The usual causes are too few disks and a missing key file."),
    LOG_TOO_LARGE(
            "CyxCloudLogTooLarge",
            "ticket",
            "Check that a repair process runs, because its unread events are not truncated. Then run `./cyxcloud log checkpoint --truncate`."),
    DISK_NOT_SOUND(
            "CyxCloudDiskNotSound",
            "ticket",
            "`./cyxcloud machine {{ $labels.disk }}` shows the cause. If the disk is full, add capacity. If it is broken, replace it with an empty disk (restart a separate role). Its shards are rebuilt automatically."),
    DISK_FULL(
            "CyxCloudDiskFull",
            "ticket",
            "`./cyxcloud rebalance` shows whether the other disks are equally full. If so, add disks. Otherwise rebalancing is in progress or paused."),
    REPAIR_FAILS(
            "CyxCloudRepairFails",
            "ticket",
            "`./cyxcloud events --topic repair-events` shows the causes (RepairFailed): disks that are full, busy or unreachable from the repair process.");

    private static final long RECOVERY_POINT_AGE_MS_MAX = 600_000;

    final String alert;
    final String severity;
    final String runbook;

    AlertRule(String alert, String severity, String runbook) {
        this.alert = alert;
        this.severity = severity;
        this.runbook = runbook;
    }

    record Active(String name, String severity, String summary, String runbook) {}

    /** Returns the active alerts. */
    static List<Active> active(ClusterStatus status) {
        List<Active> all = new ArrayList<>();
        UNAVAILABLE.add(
                all,
                status.verdict().state() == HealthVerdict.State.UNAVAILABLE,
                "Data cannot be read or written, or availability is unknown");
        RedundancySummary chunks = status.redundancy();
        if (chunks != null) {
            DATA_UNREADABLE.add(
                    all,
                    chunks.lostCount() > 0,
                    "Chunks that cannot be read: " + chunks.lostCount());
            DATA_AT_RISK.add(
                    all,
                    chunks.criticalCount() > 0,
                    "Chunks that cannot tolerate another loss: " + chunks.criticalCount());
            long reducedCount = chunks.degradedCount() + chunks.lostBackupCount();
            REDUNDANCY_REDUCED.add(
                    all, reducedCount > 0, "Chunks with missing shards: " + reducedCount);
        }
        for (Alert alert : status.alerts()) {
            AlertRule rule =
                    switch (alert.kind()) {
                        case REPLICATION_FAILING, REPLICATION_EXCEPTIONS ->
                                REPLICATION_NEEDS_OPERATOR;
                        default -> NEEDS_OPERATOR;
                    };
            rule.add(all, true, alert.message());
        }
        CheckpointStatus log = status.log();
        boolean behind =
                log.recoveryPointMs() > 0
                        && status.atMs() - log.recoveryPointMs() > RECOVERY_POINT_AGE_MS_MAX;
        LOG_BACKUP_BEHIND.add(
                all,
                behind || !log.failure().isEmpty(),
                "The event log is not being backed up or checkpointed");
        LOG_TOO_LARGE.add(
                all,
                (double) log.logBytes() > 1.5 * (double) log.logBytesMax(),
                "The event log is larger than log.retentionSize");
        REPAIR_FAILS.add(
                all, status.failedInMinute() > 0, "Repair attempts failed in the last minute");
        for (DiskStatus disk : status.disks()) {
            String id = disk.info().id().value();
            if (!disk.problem().isEmpty()) {
                all.add(
                        new Active(
                                DISK_NOT_SOUND.alert,
                                DISK_NOT_SOUND.severity,
                                "Disk " + id + ": " + disk.problem(),
                                DISK_NOT_SOUND.runbook.replace("{{ $labels.disk }}", id)));
            }
            DISK_FULL.add(all, disk.usedFraction() > 0.9, "Disk " + id + " is more than 90 % full");
        }
        return all;
    }

    private void add(List<Active> all, boolean isActive, String summary) {
        if (isActive) {
            all.add(new Active(alert, severity, summary, runbook));
        }
    }
}
