package io.cyxcloud.server.roles;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.node.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.WatchedTransport;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.shardstore.client.ShardClient;
import java.time.Duration;

/**
 * Wraps the shard transport of a gateway or repair process so that it reports unreachable nodes to
 * membership.
 */
final class UnreachableNodeReporter {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /**
     * With this timeout, a node that does not respond is marked unreachable within 9 s even though
     * its heartbeats arrive.
     */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(2);

    private UnreachableNodeReporter() {}

    /** Wraps a client. The caller keeps ownership of the client. */
    static WatchedTransport wrap(ShardClient client, ProcessContext context, RoleKind role) {
        String reporter = role.processName();
        ClusterView cluster = context.cluster();
        EventLog log = context.backgroundLog();
        return new WatchedTransport(
                ShardTransport.of(client),
                node -> {
                    // Membership already knows about nodes whose heartbeats have stopped.
                    boolean shouldReport =
                            cluster.map()
                                    .node(node)
                                    .filter(n -> n.health().isResponsive())
                                    .isPresent();
                    // An excluded machine would take the nodes of the majority out of service.
                    if (shouldReport
                            && context.healthChecks().problemNow(HealthChecks.NETWORK).isEmpty()) {
                        report(log, node, reporter);
                    }
                    return shouldReport;
                },
                PERIOD,
                SILENCE_TIMEOUT);
    }

    private static void report(EventLog log, NodeId node, String reporter) {
        var _ =
                log.append(
                        Topics.MEMBERSHIP_COMMANDS,
                        RecordKeys.ofText(node.value()),
                        new ReportUnreachable(node, reporter, System.currentTimeMillis()));
    }
}
