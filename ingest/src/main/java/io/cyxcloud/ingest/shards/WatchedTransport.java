package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport that detects unreachable nodes and reports each one periodically until it responds. Heartbeats alone do not reveal that a node is partitioned from its clients. If a node's requests fail or stall, it is probed with a request for a nonexistent shard, and any response counts as reachable. A dedicated thread probes and reports. Thread-safe.
 */
public final class WatchedTransport implements ShardTransport, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedTransport.class);

    private static final ShardId NOBODYS =
            new ShardId(new ChunkId(new StreamId(new UUID(0, 0)), 0), 0);

    /**
 * The request and probe state of one node. Guarded by its own monitor.
 */
    private static final class Watched {
        NodeInfo node;
        int requests;
        boolean failed;
        long heardNanos = System.nanoTime();
        @Nullable CompletableFuture<?> question;

        Watched(NodeInfo node) {
            this.node = node;
        }

        synchronized void begun(NodeInfo now) {
            node = now;
            if (requests++ == 0) {
                heardNanos = System.nanoTime();
            }
        }

        synchronized void ended(boolean answered) {
            requests--;
            failed = !answered;
            if (answered) {
                heardNanos = System.nanoTime();
            }
        }
    }

    private final ShardTransport transport;
    private final Predicate<NodeId> unreached;
    private final long patienceNanos;
    private final Map<NodeId, Watched> nodes = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("unreached-nodes").factory());

    /**
 * Starts watching nodes.
 * @param transport the delegate; the caller keeps ownership
 * @param unreached called for a node whose probe failed; returns false to stop watching the node
 * @param patience how long a request may stall before a probe is sent, and the timeout of the probe
 */
    public WatchedTransport(
            ShardTransport transport,
            Predicate<NodeId> unreached,
            Duration period,
            Duration patience) {
        this.transport = transport;
        this.unreached = unreached;
        this.patienceNanos = patience.toNanos();
        var _ =
                thread.scheduleWithFixedDelay(
                        this::look, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<Void> put(NodeInfo node, ShardId id, ByteBuf payload, Bytes blake3) {
        return watched(node, transport.put(node, id, payload, blake3));
    }

    @Override
    public CompletableFuture<ByteBuf> get(NodeInfo node, ShardId id, int offset, int lengthBytes) {
        return watched(node, transport.get(node, id, offset, lengthBytes));
    }

    @Override
    public CompletableFuture<ShardStat> stat(NodeInfo node, ShardId id) {
        return watched(node, transport.stat(node, id));
    }

    /**
 * Tracks a request. Returns the same future, so that cancellation still reaches the delegate.
 */
    private <T> CompletableFuture<T> watched(NodeInfo node, CompletableFuture<T> request) {
        Watched watched = nodes.computeIfAbsent(node.id(), _ -> new Watched(node));
        watched.begun(node);
        var _ = request.whenComplete((_, failure) -> watched.ended(!isSilence(failure)));
        return request;
    }

    /**
 * Returns whether the node did not respond at all. A node that rejects a request or is busy is reachable.
 */
    private static boolean isSilence(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        return cause instanceof TimeoutException
                || (cause instanceof ShardException e
                        && (e.failure() == ShardFailure.UNAVAILABLE
                                || e.failure() == ShardFailure.TIMEOUT));
    }

    private void look() {
        try {
            nodes.forEach((id, watched) -> {
                if (wasSilent(watched) && !unreached.test(id)) {
                    nodes.remove(id, watched);
                }
            });
        } catch (RuntimeException e) {
            LOG.warn("failed to report unreachable nodes: {}", e.toString());
        }
    }

    /**
 * Returns whether the last probe has just failed, and sends a new probe if the node is still suspect.
 */
    private boolean wasSilent(Watched watched) {
        synchronized (watched) {
            CompletableFuture<?> question = watched.question;
            if (question != null && !question.isDone()) {
                return false;
            }
            boolean silent =
                    question != null
                            && question.isCompletedExceptionally()
                            && isSilence(question.exceptionNow());
            if (question != null) {
                watched.failed = silent;
                watched.question = null;
            }
            boolean waits =
                    watched.requests > 0 && System.nanoTime() - watched.heardNanos > patienceNanos;
            if (watched.failed || waits) {
                watched.question =
                        transport
                                .stat(watched.node, NOBODYS)
                                .orTimeout(patienceNanos, TimeUnit.NANOSECONDS);
            }
            return silent;
        }
    }

    @Override
    public void close() {
        var _ = thread.shutdownNow();
    }
}
