package io.cyxcloud.placement.client;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.Placement;
import io.cyxcloud.placement.selection.core.PlacementChoice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tracks the cluster map. One thread tails the topic from the beginning and keeps the map with the
 * highest epoch. Thread-safe.
 */
public final class ClusterView implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final BackgroundThread thread = new BackgroundThread("cluster-view");
    private final List<Consumer<ClusterMap>> watchers = new ArrayList<>();
    private volatile ClusterMap map = ClusterMap.EMPTY;
    private volatile Placement placement = Placement.over(ClusterMap.EMPTY);

    /** Reads the existing maps, then starts tailing the topic. */
    public ClusterView(KafkaAccess kafka) {
        var tail = EventTail.following(kafka, Topics.CLUSTER_MAP, EventTail.From.BEGINNING);
        try {
            tail.drain((_, _, read) -> accept(read));
        } catch (RuntimeException e) {
            tail.closeIdle(); // A server retries for as long as the brokers are away.
            throw e;
        }
        thread.wakeWith(tail::close);
        thread.start(() -> tail.run((_, _, read) -> accept(read)));
    }

    public ClusterMap map() {
        return map;
    }

    /**
     * Passes the current map and every later one to the watcher, until the result is closed. The
     * watcher is called by one thread at a time and must not block or throw.
     */
    public synchronized AutoCloseable watch(Consumer<ClusterMap> watcher) {
        watchers.add(watcher);
        watcher.accept(map);
        return () -> unwatch(watcher);
    }

    private synchronized void unwatch(Consumer<ClusterMap> watcher) {
        watchers.remove(watcher);
    }

    /** Returns the class with the scheme for a new write. See {@link Placement#fit}. */
    public StorageClass fit(StorageClass storageClass) {
        return placement.fit(storageClass);
    }

    public PlacementChoice choose(ChunkId chunk, StorageClass storageClass) {
        return placement.choose(chunk, storageClass);
    }

    @Override
    public void close() {
        thread.stop(STOP_TIMEOUT);
    }

    private synchronized void accept(ClusterMap read) {
        if (read.epoch() > map.epoch()) {
            placement = Placement.over(read); // First, so that it is never older than the map.
            map = read;
            watchers.forEach(watcher -> watcher.accept(read));
        }
    }
}
