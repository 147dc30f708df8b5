package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A route and log for stale reads. It marks queries as accepting stale responses and rejects
 * commands. It works without the event log once the partition counts are cached. Thread-safe.
 */
public final class StaleReads implements MetadataRoute, CommandLog {
    private final MetadataRoute route;
    private final CommandLog log;
    private final Map<Topic<?>, Integer> counts = new ConcurrentHashMap<>();

    /** Wraps a route and a log. Closing this instance does not close the route. */
    public StaleReads(MetadataRoute route, CommandLog log) {
        this.route = route;
        this.log = log;
    }

    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        return route.queryStaleOk(query, within);
    }

    @Override
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(
                        "commands are not supported on a stale-read view"));
    }

    @Override
    public int partitionCount(Topic<?> topic) {
        return counts.computeIfAbsent(topic, log::partitionCount);
    }

    @Override
    public void close() {}
}
