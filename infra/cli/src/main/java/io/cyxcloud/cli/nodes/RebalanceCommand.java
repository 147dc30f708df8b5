package io.cyxcloud.cli.nodes;

import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.node.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.pace.ReadLatencyThrottler;
import io.cyxcloud.repair.core.pace.ThrottleLimits;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.json.EventJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Monitors and controls the rebalancing of shards between nodes. */
@Command(
        name = "rebalance",
        description = "Show, pause or resume rebalancing.",
        synopsisSubcommandLabel = "COMMAND")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class RebalanceCommand {
    /** The same window that repair processes read at startup: 200,000 records for 1,000 nodes. */
    private static final Duration HEARTBEAT_WINDOW = Duration.ofMinutes(3);

    @Spec private CommandSpec spec;

    @Command(
            name = "pause",
            description = "Stop scheduling shard moves until 'resume'.",
            footer = "Moves that are in flight complete. Repairs and drains continue.")
    int pause(@Mixin NodeOptions options) throws InterruptedException {
        options.execute(new PauseRebalance(NodeOptions.commandId(), System.currentTimeMillis()));
        print("rebalancing is paused\n");
        return 0;
    }

    @Command(name = "resume", description = "Resume rebalancing.")
    int resume(@Mixin NodeOptions options) throws InterruptedException {
        options.execute(new ResumeRebalance(NodeOptions.commandId(), System.currentTimeMillis()));
        print("rebalancing is active\n");
        return 0;
    }

    @Command(
            name = "status",
            description =
                    "Show node utilization, the repair and rebalancing throttle, and whether"
                            + " rebalancing is paused.")
    int status(
            @Mixin NodeOptions options,
            @Option(names = "--json", description = "Print a JSON object.") boolean json)
            throws InterruptedException {
        CyxConfig config = options.config();
        KafkaAccess kafka = BrokerLink.access(config.kafka());
        ReadLatencyThrottler throttle =
                new ReadLatencyThrottler(
                        ThrottleLimits.of(config.repair().throttleFloorPercent() / 100.0));
        Map<NodeId, Long> usedBytes = new HashMap<>();
        EventFeed heartbeats =
                new EventFeed(
                        kafka,
                        Map.of(
                                Topics.HEARTBEATS,
                                System.currentTimeMillis() - HEARTBEAT_WINDOW.toMillis()));
        try (ClusterView view = new ClusterView(kafka)) {
            heartbeats.drain(entry -> {
                if (entry.value() instanceof Heartbeat heartbeat) {
                    usedBytes.put(heartbeat.node(), heartbeat.liveBytes());
                    throttle.onHeartbeat(heartbeat, entry.timestampMs());
                }
            });
            ClusterMap map = view.map();
            boolean isPaused = map.rebalancePaused();
            ClusterBalance balance = ClusterBalance.of(map, usedBytes);
            print(
                    json
                            ? json(isPaused, balance, throttle) + "\n"
                            : report(isPaused, balance) + report(throttle));
        } finally {
            heartbeats.closeIdle();
        }
        return 0;
    }

    static String json(boolean isPaused, ClusterBalance balance, ReadLatencyThrottler throttle) {
        return EventJson.render(
                        new Balance(
                                isPaused,
                                balance.clusterUtilization(),
                                balance.skew(),
                                balance.utilizations(),
                                throttle.throttle().ofCluster()))
                .toString();
    }

    /**
     * The JSON form of the status.
     *
     * @param usedShare fraction of the cluster's usable capacity in use, 0 to 1
     * @param skew largest difference between a node's utilization and the cluster's
     * @param usedShares utilization by node
     * @param budgetShare fraction of their budgets that repair and rebalancing may use, 0 to 1
     */
    private record Balance(
            boolean paused,
            double usedShare,
            double skew,
            Map<NodeId, Double> usedShares,
            double budgetShare) {}

    /**
     * Formats the throttle as derived from the last few minutes. Repair processes have a longer
     * history.
     */
    static String report(ReadLatencyThrottler throttle) {
        String reads =
                throttle.latencyUs() == 0
                        ? "no gateway reads"
                        : "gateway read latency is %.1f ms at a node"
                                        .formatted(throttle.latencyUs() / 1_000)
                                + (Double.isInfinite(throttle.baselineUs())
                                        ? ""
                                        : ", baseline %.1f ms"
                                                .formatted(throttle.baselineUs() / 1_000));
        return "repair and balancing may use %.0f %% of their budgets: %s%n"
                .formatted(100 * throttle.throttle().ofCluster(), reads);
    }

    /** Formats one summary line followed by one line per node. */
    static String report(boolean isPaused, ClusterBalance balance) {
        StringBuilder text = new StringBuilder();
        text.append(
                "rebalancing %s; the nodes use %.1f %% of their capacity and differ by up to %.1f %%\n"
                        .formatted(
                                isPaused ? "is paused" : "is active",
                                100 * balance.clusterUtilization(),
                                100 * balance.skew()));
        balance.utilizations()
                .forEach((node, share) ->
                        text.append(
                                "%-20s %5.1f %%  %+5.1f\n"
                                        .formatted(
                                                node,
                                                100 * share,
                                                100 * (share - balance.clusterUtilization()))));
        return text.toString();
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
