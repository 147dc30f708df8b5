package io.cyxcloud.admin.status;

import io.cyxcloud.admin.status.core.DiskSpace;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;

/** Tracks the disks' space from their heartbeats. Blocking; not thread-safe. */
public final class DiskSpaceReader implements AutoCloseable {
    /** Disks that are silent for longer than this are omitted. */
    private static final long HEARTBEAT_AGE_MS_MAX = 10_000;

    private record ReceivedHeartbeat(Heartbeat heartbeat, long atMs) {}

    private final EventFeed feed;
    private final Map<DiskId, ReceivedHeartbeat> latest = new HashMap<>();

    public DiskSpaceReader(KafkaAccess kafka) {
        long sinceMs = System.currentTimeMillis() - HEARTBEAT_AGE_MS_MAX;
        this.feed = new EventFeed(kafka, Map.of(Topics.HEARTBEATS, sinceMs));
    }

    /**
     * Reads the heartbeats that arrived since the last call.
     *
     * @throws io.cyxcloud.events.log.LogUnavailableException if no broker responds
     */
    public DiskSpace read() {
        long nowMs = System.currentTimeMillis();
        feed.drain(entry -> {
            if (entry.value() instanceof Heartbeat heartbeat) {
                latest.put(heartbeat.disk(), new ReceivedHeartbeat(heartbeat, nowMs));
            }
        });
        latest.values().removeIf(received -> nowMs - received.atMs > HEARTBEAT_AGE_MS_MAX);
        return DiskSpace.of(latest.values().stream().map(ReceivedHeartbeat::heartbeat).toList());
    }

    @Override
    public void close() {
        feed.closeIdle();
    }
}
