package io.cyxcloud.infra.roles;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.node.MembershipCommand.NoteUnreached;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.WatchedTransport;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.shardstore.client.ShardClient;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Wraps the shard transport of a gateway or repair process so that it reports unreachable nodes to membership.
 */
final class WatchedNodes {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /**
 * With this timeout, a node that does not respond is marked unreachable within 9 s even though its heartbeats arrive.
 */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private WatchedNodes() {}

    /**
 * Wraps a client. The caller keeps ownership of the client.
 */
    static WatchedTransport over(ShardClient client, ProcessContext context, RoleKind role) {
        String reporter =
                role.command() + " " + ManagementFactory.getRuntimeMXBean().getName(); // pid@host
        ClusterView cluster = context.cluster();
        EventLog log = context.patientLog();
        return new WatchedTransport(
                ShardTransport.of(client),
                node -> {
                    // Membership already knows about nodes whose heartbeats have stopped.
                    boolean isNews =
                            cluster.map().node(node).filter(n -> n.health().answers()).isPresent();
                    if (isNews) {
                        tell(log, node, reporter);
                    }
                    return isNews;
                },
                PERIOD,
                PATIENCE);
    }

    private static void tell(EventLog log, NodeId node, String reporter) {
        var _ =
                log.append(
                        Topics.MEMBERSHIP_COMMANDS,
                        RecordKeys.ofText(node.value()),
                        new NoteUnreached(node, reporter, System.currentTimeMillis()));
    }
}
