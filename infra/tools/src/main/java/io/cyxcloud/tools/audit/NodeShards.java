package io.cyxcloud.tools.audit;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.InventoryIterator;
import io.cyxcloud.tools.audit.core.SkippedNodes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries storage nodes about their shards. An unresponsive node is skipped until {@link
 * #resetUnresponsive} is called. Thread-safe. Blocking, and intended for virtual threads.
 */
final class NodeShards {
    /**
     * A node has two read threads. More concurrent requests would crowd clients out of its queue.
     */
    private static final int REQUESTS_PER_NODE_MAX = 4;

    private static final long RETRY_TIMEOUT_NS = Duration.ofSeconds(20).toNanos();
    private static final long BACKOFF_MS_MIN = 100;

    /** Signals that a node did not respond. */
    static final class UnresponsiveNodeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnresponsiveNodeException(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    private final ShardClient client;
    private final Supplier<ClusterMap> map;
    private final Map<NodeId, String> unresponsive = new ConcurrentHashMap<>();
    private final SkippedNodes skipped = new SkippedNodes();
    private final Map<NodeId, Semaphore> slots = new ConcurrentHashMap<>();

    NodeShards(ShardClient client, Supplier<ClusterMap> map) {
        this.client = client;
        this.map = map;
    }

    ClusterMap map() {
        return map.get();
    }

    /** Allows unresponsive nodes to be queried again. */
    void resetUnresponsive() {
        unresponsive.clear();
    }

    /**
     * Returns false for a node that has failed, has left the cluster, or was unresponsive earlier.
     */
    boolean shouldQuery(NodeId node) {
        if (map().node(node).filter(found -> found.health().shardsAvailable()).isEmpty()) {
            skipped.add(node);
            return false;
        }
        return !unresponsive.containsKey(node);
    }

    /** Returns the nodes that {@link #shouldQuery} skipped as failed or departed. */
    SkippedNodes skipped() {
        return skipped;
    }

    InventoryIterator list(NodeId node, ShardRange range) {
        return new InventoryIterator(
                (remaining, countMax) ->
                        query(node, endpoint -> client.list(node, endpoint, remaining, countMax)),
                range);
    }

    Optional<ShardStat> stat(NodeId node, ShardId shard) {
        try {
            return Optional.of(query(node, endpoint -> client.stat(node, endpoint, shard)));
        } catch (ShardException e) {
            if (e.failure() == ShardFailure.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Makes the node read and verify a shard.
     *
     * @throws ShardException CORRUPT or NOT_FOUND, as reported by the node
     */
    ShardStat verify(NodeId node, ShardId shard) {
        return query(node, endpoint -> client.verify(node, endpoint, shard));
    }

    private interface NodeRequest<T> {
        CompletableFuture<T> send(NodeEndpoint endpoint);
    }

    private <T> T query(NodeId node, NodeRequest<T> request) {
        NodeInfo info =
                map().node(node)
                        .orElseThrow(() ->
                                new UnresponsiveNodeException(
                                        node + " is not in the cluster map", null));
        Semaphore slot = slots.computeIfAbsent(node, _ -> new Semaphore(REQUESTS_PER_NODE_MAX));
        slot.acquireUninterruptibly();
        try {
            return query(node, info.endpoint(), request);
        } finally {
            slot.release();
        }
    }

    private <T> T query(NodeId node, NodeEndpoint endpoint, NodeRequest<T> request) {
        long untilNs = System.nanoTime() + RETRY_TIMEOUT_NS;
        while (true) {
            try {
                return request.send(endpoint).join();
            } catch (CompletionException e) {
                ShardException failure = ShardException.of(e);
                switch (failure.failure()) {
                    case NOT_FOUND, CORRUPT -> throw failure;
                    case BUSY, UNAVAILABLE, TIMEOUT -> {
                        if (System.nanoTime() - untilNs > 0) {
                            throw markUnresponsive(node, failure);
                        }
                        pause(failure.retryAfterMs());
                    }
                    case DISK_FULL, PROTOCOL, REJECTED -> throw markUnresponsive(node, failure);
                }
            }
        }
    }

    private UnresponsiveNodeException markUnresponsive(NodeId node, ShardException failure) {
        unresponsive.putIfAbsent(node, String.valueOf(failure.getMessage()));
        return new UnresponsiveNodeException(node + ": " + failure.getMessage(), failure);
    }

    private static void pause(int hintMs) {
        try {
            Thread.sleep(Duration.ofMillis(Math.max(BACKOFF_MS_MIN, hintMs)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnresponsiveNodeException("interrupted", e);
        }
    }
}
