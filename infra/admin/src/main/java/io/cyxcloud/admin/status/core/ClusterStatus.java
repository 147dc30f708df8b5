package io.cyxcloud.admin.status.core;

import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.selection.core.Protection;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster's state, from its log and metadata.
 *
 * @param atMs the time of the snapshot, in Unix ms
 * @param keyProtection a sentence on the cluster secret; empty unless read on a server
 * @param redundancy null if the metadata service did not respond
 * @param stored null if the metadata service did not respond
 * @param purges null if the metadata service did not respond
 * @param rebuiltInMinute shards rebuilt in the last minute
 * @param failedInMinute repair attempts that failed in the last minute
 * @param log the last status of the checkpoint leader
 * @param logReplicas null if the brokers did not describe them
 * @param alerts active conditions that need an operator
 * @param findings unavailable if the log or metadata could not be read, and degraded if the
 *     reader's machine knows of a fault
 * @param roles whether a gateway, a worker and repair are ready, and the warnings of all processes
 * @param upgrade the next step of an unfinished upgrade; empty if there is none
 */
public record ClusterStatus(
        long atMs,
        String keyProtection,
        ClusterMap map,
        List<DiskStatus> disks,
        @Nullable RedundancySummary redundancy,
        @Nullable StoredTotals stored,
        @Nullable PendingPurges purges,
        List<RepairInFlight> repairs,
        long rebuiltInMinute,
        long failedInMinute,
        List<Backlog> backlogs,
        LogRates rates,
        CheckpointStatus log,
        @Nullable LogRedundancy logReplicas,
        List<Alert> alerts,
        HealthVerdict findings,
        HealthVerdict roles,
        String upgrade) {
    public ClusterStatus {
        disks = List.copyOf(disks);
        repairs = List.copyOf(repairs);
        backlogs = List.copyOf(backlogs);
        alerts = List.copyOf(alerts);
    }

    /** Returns the status of a cluster of which nothing is known but the findings. */
    public static ClusterStatus unknown(long atMs, HealthVerdict findings) {
        return new ClusterStatus(
                atMs,
                "",
                ClusterMap.EMPTY,
                List.of(),
                null,
                null,
                null,
                List.of(),
                0,
                0,
                List.of(),
                new LogRates(0, 0),
                CheckpointStatus.NONE,
                null,
                List.of(),
                findings,
                HealthVerdict.HEALTHY,
                "");
    }

    /** Returns whether some values are the last known ones, rather than current. */
    public boolean isStale() {
        return findings.state() == HealthVerdict.State.UNAVAILABLE;
    }

    public HealthVerdict verdict() {
        if (isStale() && disks.isEmpty()) {
            return findings.with(alerts);
        }
        List<String> unknown =
                logReplicas == null
                        ? List.of(
                                "the log's redundancy is unknown: its controller did not describe the replicas")
                        : List.of();
        List<String> paused =
                stored == null || stored.layout().phase().isWritable()
                        ? List.of()
                        : List.of("writes wait while the partition count switches");
        return findings.and(HealthVerdict.of(List.of(), paused))
                .and(HealthVerdict.of(map, disks, redundancy))
                .and(HealthVerdict.of(List.of(), unknown))
                .with(alerts)
                .and(roles);
    }

    /** Returns the bytes used on the disks whose space is known. */
    public long usedBytes() {
        return disks.stream()
                .filter(disk -> disk.freeBytes() >= 0)
                .mapToLong(DiskStatus::usedBytes)
                .sum();
    }

    /** Returns the bytes that the disks use or can still fill. Other files do not count. */
    public long capacityBytes() {
        return fileSystemBytes().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns STANDARD's scheme, and its usable capacity within {@link #capacityBytes}. */
    public Protection protection() {
        Map<Object, Long> known = fileSystemBytes();
        long largest = known.values().stream().max(Long::compare).orElse(0L);
        // A disk that is away must not make the others look useless.
        return Protection.of(
                map,
                disk ->
                        known.getOrDefault(
                                fileSystem(disk), Math.min(largest, disk.capacityBytes())));
    }

    /** Describes the scheme, the capacity and what may fail, one sentence per line. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>(List.of(Tolerance.of(this).statement()));
        if (!disks.isEmpty()) {
            lines.addAll(protection().lines());
        }
        if (!keyProtection.isEmpty()) {
            lines.add(keyProtection);
        }
        return lines;
    }

    /** Disks on one file system each report all of its free space. */
    private Map<Object, Long> fileSystemBytes() {
        List<DiskStatus> known = disks.stream().filter(disk -> disk.freeBytes() >= 0).toList();
        Map<Object, Long> bytes = new HashMap<>();
        known.forEach(disk -> bytes.merge(fileSystem(disk.info()), disk.freeBytes(), Math::max));
        known.forEach(disk -> bytes.merge(fileSystem(disk.info()), disk.usedBytes(), Long::sum));
        return bytes;
    }

    private static Object fileSystem(DiskInfo disk) {
        return disk.location().fileSystem().isEmpty() ? disk.id() : disk.location();
    }

    /** Returns the bytes in each scheme; none if the metadata service did not respond. */
    public StoredSchemes storedSchemes() {
        return StoredSchemes.of(map, redundancy == null ? List.of() : redundancy.all());
    }
}
