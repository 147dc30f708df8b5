package io.cyxcloud.server.status.core;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.placement.selection.core.Protection;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import io.cyxcloud.server.erasure.core.PendingErasures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster's state, from its log and metadata.
 *
 * @param atMs the time of the snapshot, in Unix ms
 * @param redundancy null if the metadata service did not respond
 * @param stored null if the metadata service did not respond
 * @param erasures null if the metadata service did not respond
 * @param rebuiltInMinute shards rebuilt in the last minute
 * @param failedInMinute repair attempts that failed in the last minute
 * @param log the last status of the checkpoint leader
 * @param logReplicas null if the brokers did not describe them
 * @param alerts active conditions that need an operator
 */
public record ClusterStatus(
        long atMs,
        ClusterMap map,
        List<NodeStatus> nodes,
        @Nullable RedundancySummary redundancy,
        @Nullable StoredTotals stored,
        @Nullable PendingErasures erasures,
        List<RepairInFlight> repairs,
        long rebuiltInMinute,
        long failedInMinute,
        LogRates rates,
        CheckpointStatus log,
        @Nullable LogRedundancy logReplicas,
        List<Alert> alerts) {
    public ClusterStatus {
        nodes = List.copyOf(nodes);
        repairs = List.copyOf(repairs);
        alerts = List.copyOf(alerts);
    }

    public HealthVerdict verdict() {
        return HealthVerdict.of(map, nodes, redundancy).with(alerts);
    }

    /** Returns the bytes used on all nodes with a recent heartbeat. */
    public long usedBytes() {
        return nodes.stream().mapToLong(NodeStatus::usedBytes).sum();
    }

    /** Returns the total capacity of all nodes, with each shared file system counted once. */
    public long capacityBytes() {
        Map<NodeLocation, Long> shared = new HashMap<>();
        long bytes = 0;
        for (NodeStatus node : nodes) {
            NodeLocation location = node.info().location();
            if (node.info().hasAdminState(AdminStateKind.REMOVED)) {
                continue;
            }
            if (location.fileSystem().isEmpty()) {
                bytes += node.capacityBytes();
            } else {
                shared.merge(location, node.capacityBytes(), Math::max);
            }
        }
        return bytes + shared.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns STANDARD's scheme, the usable capacity and the failures that are tolerated. */
    public Protection protection() {
        return Protection.of(map, storedSchemes().earlierSchemes());
    }

    /** Returns the bytes in each scheme; none if the metadata service did not respond. */
    public StoredSchemes storedSchemes() {
        return StoredSchemes.of(map, redundancy == null ? List.of() : redundancy.all());
    }
}
