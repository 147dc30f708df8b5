package io.cyxcloud.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.disk.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.pace.LatencyThrottler;
import io.cyxcloud.repair.core.pace.ThrottleLimits;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Implements the endpoints for rebalancing. */
final class RebalanceRoutes {
    /** The same window that repair processes read at startup: 200,000 records for 1,000 disks. */
    private static final Duration HEARTBEAT_WINDOW = Duration.ofMinutes(3);

    private RebalanceRoutes() {}

    static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        ClusterApi.REBALANCE,
                        (_, _) -> status(cluster.config(), ClusterLog.of(cluster))),
                DiskRoutes.command(
                        cluster,
                        ClusterApi.PAUSE_REBALANCE,
                        _ ->
                                new PauseRebalance(
                                        DiskRoutes.commandId(), System.currentTimeMillis())),
                DiskRoutes.command(
                        cluster,
                        ClusterApi.RESUME_REBALANCE,
                        _ ->
                                new ResumeRebalance(
                                        DiskRoutes.commandId(), System.currentTimeMillis())));
    }

    private static ClusterApi.Balance status(CyxConfig config, ClusterLog log)
            throws IOException, InterruptedException {
        KafkaAccess kafka = log.kafka();
        LatencyThrottler throttle =
                new LatencyThrottler(
                        ThrottleLimits.of(config.repair().throttleFloorPercent() / 100.0));
        Map<DiskId, Long> usedBytes = new HashMap<>();
        long sinceMs = System.currentTimeMillis() - HEARTBEAT_WINDOW.toMillis();
        EventFeed heartbeats =
                new EventFeed(
                        kafka, Map.of(Topics.HEARTBEATS, sinceMs, Topics.ROLE_REPORTS, sinceMs));
        try {
            heartbeats.drain(entry -> {
                if (entry.value() instanceof Heartbeat heartbeat) {
                    usedBytes.put(heartbeat.disk(), heartbeat.liveBytes());
                    throttle.onHeartbeat(heartbeat, entry.timestampMs());
                } else if (entry.value() instanceof RoleReport report) {
                    throttle.onReport(report, entry.timestampMs());
                }
            });
        } finally {
            heartbeats.closeIdle();
        }
        ClusterMap map = log.map();
        ClusterBalance balance = ClusterBalance.of(map, usedBytes);
        return new ClusterApi.Balance(
                json(map.rebalancePaused(), balance, throttle),
                report(map.rebalancePaused(), balance) + report(throttle));
    }

    static JsonNode json(boolean isPaused, ClusterBalance balance, LatencyThrottler throttle) {
        return EventJson.render(
                new Balance(
                        isPaused,
                        balance.clusterUtilization(),
                        balance.skew(),
                        balance.utilizations(),
                        throttle.throttle().ofCluster()));
    }

    /**
     * The JSON form of the status.
     *
     * @param usedShare fraction of the cluster's usable capacity in use, 0 to 1
     * @param skew largest difference between a disk's utilization and the cluster's
     * @param usedShares utilization by disk
     * @param budgetShare fraction of their budgets that repair and rebalancing may use, 0 to 1
     */
    private record Balance(
            boolean paused,
            double usedShare,
            double skew,
            Map<DiskId, Double> usedShares,
            double budgetShare) {}

    /**
     * Formats the throttle as derived from the last few minutes. Repair processes have a longer
     * history.
     */
    static String report(LatencyThrottler throttle) {
        return "repair and balancing may use %.0f %% of their budgets: %s%n"
                .formatted(100 * throttle.throttle().ofCluster(), throttle.describe());
    }

    /** Formats one summary line followed by one line per disk. */
    static String report(boolean isPaused, ClusterBalance balance) {
        StringBuilder text = new StringBuilder();
        text.append(
                "rebalancing %s; the disks use %.1f %% of their capacity and differ by up to %.1f %%\n"
                        .formatted(
                                isPaused ? "is paused" : "is active",
                                100 * balance.clusterUtilization(),
                                100 * balance.skew()));
        balance.utilizations()
                .forEach((disk, share) ->
                        text.append(
                                "%-20s %5.1f %%  %+5.1f\n"
                                        .formatted(
                                                disk,
                                                100 * share,
                                                100 * (share - balance.clusterUtilization()))));
        return text.toString();
    }
}
