package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.header.Header;

/**
 * Appends the data path's events to the event log. Futures complete when the event is acknowledged.
 * Thread-safe.
 */
public interface DataPathLog {
    CompletableFuture<?> append(PlacementEvent event);

    CompletableFuture<?> append(ShardEvent event);

    /** Returns whether the events are discarded. */
    default boolean discards() {
        return false;
    }

    /** Returns an implementation that discards events, for readers without an event log. */
    static DataPathLog none() {
        return new DataPathLog() {
            @Override
            public boolean discards() {
                return true;
            }

            @Override
            public CompletableFuture<?> append(PlacementEvent event) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletableFuture<?> append(ShardEvent event) {
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    /** Returns an implementation backed by the real event log. */
    static DataPathLog of(EventLog log, Header... placementHeaders) {
        return new DataPathLog() {
            @Override
            public CompletableFuture<?> append(PlacementEvent event) {
                // Every write passes here. A growth would lose a stream that is routed by hash.
                if (event instanceof ChunkPlaced && event.chunk().stream().pinnedPartition() < 0) {
                    return CompletableFuture.failedFuture(
                            new IllegalArgumentException(event.chunk() + " names no partition"));
                }
                byte[] key = RecordKeys.ofStream(event.chunk().stream());
                return log.append(Topics.PLACEMENTS, key, event, placementHeaders);
            }

            @Override
            public CompletableFuture<?> append(ShardEvent event) {
                byte[] key = RecordKeys.ofStream(event.shard().chunk().stream());
                return log.append(Topics.SHARD_EVENTS, key, event);
            }
        };
    }
}
