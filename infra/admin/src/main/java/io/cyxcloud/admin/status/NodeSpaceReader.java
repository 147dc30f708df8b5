package io.cyxcloud.admin.status;

import io.cyxcloud.admin.status.core.NodeSpace;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/** Tracks the nodes' disk space from their heartbeats. Blocking; not thread-safe. */
public final class NodeSpaceReader implements AutoCloseable {
    /** Nodes that are silent for longer than this are omitted. */
    private static final long HEARTBEAT_AGE_MS_MAX = 10_000;

    private record ReceivedHeartbeat(Heartbeat heartbeat, long atMs) {}

    private final EventFeed feed;
    private final Map<NodeId, ReceivedHeartbeat> latest = new HashMap<>();

    public NodeSpaceReader(KafkaAccess kafka) {
        long sinceMs = System.currentTimeMillis() - HEARTBEAT_AGE_MS_MAX;
        this.feed = new EventFeed(kafka, Map.of(Topics.HEARTBEATS, sinceMs));
    }

    /**
     * Reads the heartbeats that arrived since the last call.
     *
     * @throws io.cyxcloud.events.log.LogUnavailableException if no broker responds
     */
    public NodeSpace read() {
        long nowMs = System.currentTimeMillis();
        feed.drain(entry -> {
            if (entry.value() instanceof Heartbeat heartbeat) {
                latest.put(heartbeat.node(), new ReceivedHeartbeat(heartbeat, nowMs));
            }
        });
        latest.values().removeIf(received -> nowMs - received.atMs > HEARTBEAT_AGE_MS_MAX);
        return NodeSpace.of(latest.values().stream().map(ReceivedHeartbeat::heartbeat).toList());
    }

    @Override
    public void close() {
        feed.closeIdle();
    }
}
