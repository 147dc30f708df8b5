package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.placement.api.query.ChunkCount;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Advises the operator of a cluster of servers on pulling a disk. All methods are pure. */
public final class DiskAdvice {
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
                obstacle(status.map(), status.redundancy(), status.logReplicas())
                        .or(() -> status.findings().reasons().stream().findFirst())
                        .or(() ->
                                status.disks().stream()
                                        .filter(disk ->
                                                disk.isUnchecked() || disk.isCheckingShards())
                                        .map(disk -> disk.info().id() + " is checking its shards")
                                        .findFirst())
                        .map(why ->
                                new Pulling(false, "Do not pull a working disk now: " + why + "."))
                        .orElse(new Pulling(true, "It is safe to replace one disk now.")));
    }

    /** Returns why the loss of one more disk could lose data or the log's quorum. */
    static Optional<String> obstacle(
            ClusterMap map, @Nullable RedundancySummary chunks, @Nullable LogRedundancy log) {
        if (chunks == null || log == null) {
            return Optional.of("the redundancy is unknown");
        }
        for (DiskInfo disk : map.disks()) {
            if (disk.health() == DiskHealth.FAILED || disk.health() == DiskHealth.SUSPECTED) {
                return Optional.of(disk.id() + " is down");
            }
            // Its shards still count as available, although its disk may be gone.
            if (disk.health() == DiskHealth.DEGRADED && !disk.full()) {
                return Optional.of(disk.id() + " has a disk problem");
            }
        }
        if (chunks.recounting()) {
            return Optional.of(RedundancySummary.RECOUNTING);
        }
        if (chunks.all().stream().anyMatch(ChunkCount::isDegraded)) {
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
        return !map.disks().isEmpty()
                && map.disks().stream()
                        .allMatch(disk -> DiskName.parse(disk.id().value()).isPresent());
    }
}
