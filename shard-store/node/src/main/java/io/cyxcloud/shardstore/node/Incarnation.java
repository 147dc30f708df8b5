package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskEndpoint;
import java.util.Comparator;
import java.util.List;

/**
 * Identifies one process that sends heartbeats for a node id.
 *
 * @param startedMs the start time from the process's {@link NodeStart}
 */
record Incarnation(long startedMs, DiskEndpoint endpoint) {
    private static final Comparator<Incarnation> BY_START =
            Comparator.comparingLong(Incarnation::startedMs)
                    .thenComparing(incarnation -> incarnation.endpoint.toString());

    static Incarnation of(Heartbeat heartbeat) {
        return new Incarnation(heartbeat.startedMs(), heartbeat.endpoint());
    }

    /** Returns this process's incarnations, one for each endpoint that it may advertise. */
    static List<Incarnation> of(StorageNodeConfig config, NodeStart start) {
        return config.endpoints().stream()
                .map(endpoint -> new Incarnation(start.startedMs(), endpoint))
                .toList();
    }

    /**
     * Compares by start time, then by endpoint, so that all processes agree on which one is older.
     */
    boolean isOlderThan(Incarnation other) {
        return BY_START.compare(this, other) < 0;
    }
}
