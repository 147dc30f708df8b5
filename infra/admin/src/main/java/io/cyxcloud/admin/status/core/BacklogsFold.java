package io.cyxcloud.admin.status.core;

import io.cyxcloud.admin.status.core.Backlog.Kind;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Folds the amounts of all kinds of background work into {@link Backlog}s. Thread-safe. */
public final class BacklogsFold {
    private final Map<Kind, BacklogTrend> trends = new EnumMap<>(Kind.class);
    private final Map<DiskId, Map<Integer, ReportDrainProgress>> drains = new HashMap<>();
    private boolean isSkewed;

    public synchronized void apply(ReportDrainProgress report) {
        drains.computeIfAbsent(report.disk(), _ -> new HashMap<>()).put(report.partition(), report);
    }

    /** Returns the bytes left on the draining disks, once each chunk partition has counted them. */
    public synchronized Optional<Long> drainBytes(ClusterMap map, int partitionCount) {
        drains.keySet().removeIf(disk -> map.disk(disk).isEmpty());
        long bytes = 0;
        for (DiskInfo disk : draining(map)) {
            long epoch = Objects.requireNonNull(disk.adminState()).epoch();
            LongSummaryStatistics counted =
                    drains.getOrDefault(disk.id(), Map.of()).values().stream()
                            .filter(report -> report.epoch() >= epoch)
                            .mapToLong(ReportDrainProgress::bytes)
                            .summaryStatistics();
            if (counted.getCount() < partitionCount) {
                return Optional.empty();
            }
            bytes += counted.getSum();
        }
        return Optional.of(bytes);
    }

    public static List<DiskInfo> draining(ClusterMap map) {
        return map.disks().stream().filter(DiskInfo::isDraining).toList();
    }

    /** Returns the bytes that must move to fill the disks evenly, once each has sent its usage. */
    public synchronized Optional<Long> rebalanceBytes(ClusterMap map, List<DiskStatus> disks) {
        Map<DiskId, Long> usedBytes = new HashMap<>();
        for (DiskStatus disk : disks) {
            if (disk.heartbeat() != null) {
                usedBytes.put(disk.info().id(), disk.heartbeat().liveBytes());
            } else if (disk.info().health().acceptsShards()) {
                return Optional.empty();
            }
        }
        ClusterBalance balance = ClusterBalance.of(map, usedBytes);
        isSkewed = BalanceLimits.DEFAULT.isSkewed(isSkewed, balance.skew());
        return Optional.of(isSkewed ? balance.bytesToMove(BalanceLimits.DEFAULT.skewEnd()) : 0);
    }

    /** Notes an amount, which is empty if it is unknown, at a time in Unix ms. */
    public synchronized Backlog observe(Kind kind, Optional<Long> amount, long nowMs) {
        return trends.computeIfAbsent(kind, BacklogTrend::new)
                .observe(amount.stream().mapToLong(Long::longValue).findAny(), nowMs);
    }
}
