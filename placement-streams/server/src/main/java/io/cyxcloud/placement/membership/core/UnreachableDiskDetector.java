package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.disk.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Detects disks that send heartbeats but that shard readers and writers cannot reach. A client
 * reports an unreachable disk once per second. A client that reports more than a third of all disks
 * is assumed to be isolated itself and is ignored. Not thread-safe. The caller supplies the time.
 */
final class UnreachableDiskDetector {
    /** How long a report stays valid. This allows for lost or late reports. */
    private static final long REPORT_TTL_MS = 4_000;

    /**
     * How long a single reporter must keep reporting. A broken connection is re-established sooner.
     */
    private static final long SINGLE_REPORTER_MS_MIN = 2_000;

    private record Reports(long firstMs, long lastMs) {}

    private final Map<DiskId, Map<String, Reports>> disks = new HashMap<>();

    void onReport(ReportUnreachable reported, long nowMs) {
        disks.computeIfAbsent(reported.disk(), _ -> new TreeMap<>())
                .merge(
                        reported.reporter(),
                        new Reports(nowMs, nowMs),
                        (before, _) ->
                                new Reports(
                                        isCurrent(before, nowMs) ? before.firstMs() : nowMs,
                                        nowMs));
    }

    /**
     * Returns a reason that names the clients that cannot reach the disk, or an empty string if the
     * evidence is insufficient.
     */
    String degradedReason(DiskId disk, int memberCount, long nowMs) {
        Map<String, Reports> reported = disks.get(disk);
        if (reported == null) {
            return "";
        }
        reported.values().removeIf(reports -> !isCurrent(reports, nowMs));
        if (reported.isEmpty()) {
            disks.remove(disk);
            return "";
        }
        Set<String> reporters =
                reported.keySet().stream()
                        .filter(reporter -> unreachableCount(reporter, nowMs) * 3 <= memberCount)
                        .collect(Collectors.toSet());
        boolean isCertain =
                reporters.size() > 1
                        || reported.entrySet().stream()
                                .filter(entry -> reporters.contains(entry.getKey()))
                                .map(Map.Entry::getValue)
                                .anyMatch(entry ->
                                        entry.lastMs() - entry.firstMs() >= SINGLE_REPORTER_MS_MIN);
        return isCertain
                ? "unreachable from "
                        + reporters.stream().sorted().collect(Collectors.joining(", "))
                : "";
    }

    private long unreachableCount(String reporter, long nowMs) {
        return disks.values().stream()
                .filter(reported -> {
                    Reports reports = reported.get(reporter);
                    return reports != null && isCurrent(reports, nowMs);
                })
                .count();
    }

    private static boolean isCurrent(Reports reports, long nowMs) {
        return nowMs - reports.lastMs() < REPORT_TTL_MS;
    }

    void remove(DiskId disk) {
        disks.remove(disk);
    }
}
