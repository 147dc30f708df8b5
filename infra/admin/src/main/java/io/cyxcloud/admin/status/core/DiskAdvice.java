package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.machine.core.DiskName;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Advises the operator of a cluster of servers on pulling a disk. All methods are pure. */
public final class DiskAdvice {
    /** The time within which chunk partitions normally learn of a removed node. */
    private static final long BROADCAST_MS = 5_000;

    private static final int LOG_REPLICAS_MIN = 3;

    private DiskAdvice() {}

    /** Whether any one disk may be pulled now, and a sentence that says so. */
    public record Pulling(boolean safe, String text) {}

    /** Returns the advice on pulling a disk; empty for separate roles. */
    public static Optional<Pulling> pulling(ClusterStatus status) {
        if (!isOfServers(status.map())) {
            return Optional.empty();
        }
        return Optional.of(
                obstacle(status.map(), status.redundancy(), status.logReplicas(), status.atMs())
                        .or(() -> status.findings().reasons().stream().findFirst())
                        .or(() ->
                                status.nodes().stream()
                                        .filter(node ->
                                                node.isUnchecked() || node.isCheckingShards())
                                        .map(node -> node.info().id() + " is checking its shards")
                                        .findFirst())
                        .map(why ->
                                new Pulling(false, "Do not pull a working disk now: " + why + "."))
                        .orElse(new Pulling(true, "It is safe to replace one disk now.")));
    }

    /** Returns why the loss of one more disk could lose data or the log's quorum. */
    static Optional<String> obstacle(
            ClusterMap map,
            @Nullable RedundancySummary chunks,
            @Nullable LogRedundancy log,
            long nowMs) {
        if (chunks == null || log == null) {
            return Optional.of("the redundancy is unknown");
        }
        for (NodeInfo node : map.nodes()) {
            if (node.health() == NodeHealth.FAILED || node.health() == NodeHealth.SUSPECTED) {
                return Optional.of(node.id() + " is down");
            }
            // Its shards still count as available, although its disk may be gone.
            if (node.health() == NodeHealth.DEGRADED && !node.full()) {
                return Optional.of(node.id() + " has a disk problem");
            }
            AdminState state = node.adminState();
            if (node.health() == NodeHealth.OFFLINE
                    && state != null
                    && state.atMs() + BROADCAST_MS > nowMs - chunks.ageMs()) {
                return Optional.of("the shards have not been counted since " + node.id() + " left");
            }
        }
        if (chunks.degradedCount() + chunks.lostCount() > 0) {
            return Optional.of("repair has not finished");
        }
        if (chunks.all().stream().anyMatch(one -> !one.settling() && one.lossesSurvived() < 1)) {
            return Optional.of("some data has no redundancy");
        }
        long voterCount =
                log.replicas().stream().filter(one -> one.voter() && log.isInSync(one)).count();
        return Math.min(voterCount, log.inSyncCount()) < LOG_REPLICAS_MIN
                ? Optional.of("the log has fewer than three replicas in sync")
                : Optional.empty();
    }

    static boolean isOfServers(ClusterMap map) {
        return !map.nodes().isEmpty()
                && map.nodes().stream()
                        .allMatch(node -> DiskName.parse(node.id().value()).isPresent());
    }
}
