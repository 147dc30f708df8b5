package io.cyxcloud.ingest.write;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes one chunk and pushes all of its shards in parallel while appending the placement to the
 * event log. A failed shard is redirected to the next alternate node. One virtual thread runs the
 * push and owns its state. Completions arrive through a queue that holds at most two entries per
 * shard push, plus one. The thread runs past {@link #quorumReached} until the last push has ended,
 * and then releases the stripe.
 */
final class ChunkPush implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkPush.class);

    /** The result of an asynchronous operation. {@code failure} is null on success. */
    private sealed interface Completion {
        record Placed(@Nullable Throwable failure) implements Completion {}

        record Pushed(int index, NodeInfo node, @Nullable Throwable failure)
                implements Completion {}
    }

    private final ChunkId chunk;
    private final StorageClass storageClass;
    private final ChunkTarget target;
    private final long leaseEndMs;
    private final Stripe stripe;
    private final ShardTransport transport;
    private final DataPathLog log;
    private final LaggingNodes lagging;
    private final Semaphore coders;

    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    private final CompletableFuture<@Nullable Void> quorumReached = new CompletableFuture<>();
    private final List<NodeInfo> alternates;
    private final Map<Integer, NodeInfo> nodeByShard = new HashMap<>();
    private final int perDatacenterMax;
    private final Map<Integer, NodeInfo> outstanding = new HashMap<>();
    private List<Bytes> hashes = List.of();
    private boolean placed;
    private int storedCount;
    private int fullCount;

    /** Takes ownership of the stripe. */
    ChunkPush(
            ChunkId chunk,
            StorageClass storageClass,
            ChunkTarget target,
            long leaseEndMs,
            Stripe stripe,
            WriterDependencies parts) {
        this.chunk = chunk;
        this.storageClass = storageClass;
        this.target = target;
        this.leaseEndMs = leaseEndMs;
        this.stripe = stripe;
        this.transport = parts.transport();
        this.log = parts.log();
        this.lagging = parts.lagging();
        this.coders = parts.coders();
        this.alternates = new ArrayList<>(target.alternates());
        this.perDatacenterMax =
                storageClass.perDatacenterMax(
                        (int)
                                Stream.concat(target.nodes().stream(), target.alternates().stream())
                                        .map(node -> node.location().datacenter())
                                        .distinct()
                                        .count());
    }

    ChunkId chunk() {
        return chunk;
    }

    /**
     * Completes when the chunk is durable on its write quorum and its placement is in the event
     * log.
     */
    CompletableFuture<@Nullable Void> quorumReached() {
        return quorumReached;
    }

    @Override
    public void run() {
        try {
            hashes = encode();
            startAll();
            boolean awaitsPlacement = true;
            while (awaitsPlacement || !outstanding.isEmpty()) {
                switch (completions.take()) {
                    case Completion.Placed placement -> {
                        awaitsPlacement = false;
                        Throwable e = placement.failure();
                        placed = e == null;
                        if (e != null) {
                            fail(e);
                        }
                    }
                    case Completion.Pushed push -> onPushed(push);
                }
                checkQuorum();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(e);
        } catch (RuntimeException | Error e) {
            LOG.error("push of {} failed unexpectedly", chunk, e);
            fail(e);
        } finally {
            if (quorumReached.isDone()) {
                // pushes are only still outstanding after an unexpected failure
                outstanding.values().forEach(node -> lagging.free(node.id(), stripeBytes()));
            }
            stripe.close();
        }
    }

    private List<Bytes> encode() throws InterruptedException {
        coders.acquire();
        try {
            return stripe.encode();
        } finally {
            coders.release();
        }
    }

    private void startAll() {
        for (int index = 0; index < target.nodes().size(); index++) {
            nodeByShard.put(index, target.nodes().get(index));
        }
        for (int index = 0; index < target.nodes().size(); index++) {
            start(index, target.nodes().get(index), CompletableFuture.completedFuture(null));
        }
        var placement =
                new ChunkPlaced(
                        chunk,
                        storageClass.name(),
                        stripe.scheme(),
                        target.mapEpoch(),
                        stripe.chunkBytes(),
                        stripe.shardBytes(),
                        target.nodes().stream().map(NodeInfo::id).toList(),
                        System.currentTimeMillis(),
                        leaseEndMs,
                        storageClass.datacenters());
        var _ =
                log.append(placement)
                        .whenComplete((done, e) -> completions.add(new Completion.Placed(e)));
        checkQuorum();
    }

    /**
     * Pushes a shard to the node, or to the next alternate if the node is known not to accept
     * shards.
     */
    private void start(int index, NodeInfo node, CompletableFuture<?> redirectLogged) {
        if (!acceptsShards(node)) {
            fullCount += node.full() ? 1 : 0;
            redirect(index, node);
            return;
        }
        outstanding.put(index, node);
        var push =
                transport.put(
                        node, new ShardId(chunk, index), stripe.shard(index), hashes.get(index));
        // A redirected shard counts only after its redirection is in the event log.
        var _ =
                CompletableFuture.allOf(push, redirectLogged)
                        .whenComplete((done, e) ->
                                completions.add(new Completion.Pushed(index, node, e)));
    }

    private void redirect(int index, NodeInfo from) {
        nodeByShard.remove(index);
        alternates.removeIf(node -> !acceptsShards(node));
        // Exceeding the datacenter limit is no worse than dropping the shard. Rebalancing moves it
        // later.
        NodeInfo next =
                alternates.stream()
                        .filter(this::isBelowDatacenterLimit)
                        .findFirst()
                        .or(() -> alternates.stream().findFirst())
                        .orElse(null);
        if (next != null) {
            alternates.remove(next);
            nodeByShard.put(index, next);
            var redirection =
                    new ShardRedirected(
                            new ShardId(chunk, index),
                            from.id(),
                            next.id(),
                            System.currentTimeMillis());
            start(index, next, log.append(redirection));
        }
    }

    private boolean isBelowDatacenterLimit(NodeInfo node) {
        String datacenter = node.location().datacenter();
        return nodeByShard.values().stream()
                        .filter(other -> other.location().datacenter().equals(datacenter))
                        .count()
                < perDatacenterMax;
    }

    private void onPushed(Completion.Pushed push) {
        outstanding.remove(push.index());
        if (quorumReached.isDone()) {
            lagging.free(push.node().id(), stripeBytes());
        }
        if (push.failure() == null) {
            storedCount++;
        } else {
            LOG.debug(
                    "{} did not store {}/{}",
                    push.node().id(),
                    chunk,
                    push.index(),
                    push.failure());
            fullCount += isDiskFull(push.failure()) ? 1 : 0;
            redirect(push.index(), push.node());
            if (quorumReached.isDone() && outstanding.containsKey(push.index())) {
                lagging.hold(outstanding.get(push.index()).id(), stripeBytes());
            }
        }
    }

    private void checkQuorum() {
        if (quorumReached.isDone()) {
            return;
        }
        int quorum = stripe.scheme().writeQuorum();
        if (storedCount >= quorum && placed) {
            outstanding.values().forEach(node -> lagging.hold(node.id(), stripeBytes()));
            quorumReached.complete(null);
        } else if (storedCount + outstanding.size() < quorum) {
            fail(
                    storedCount + outstanding.size() + fullCount >= quorum
                            ? IngestException.nodesFull(fullCount)
                            : new IngestException(
                                    IngestException.Kind.TOO_FEW_NODES,
                                    "%d of %d shards must be stored, only %d nodes accepted one"
                                            .formatted(
                                                    quorum,
                                                    stripe.scheme().totalShards(),
                                                    storedCount + outstanding.size())));
        }
    }

    private static boolean isDiskFull(Throwable failure) {
        return ShardException.of(failure).failure() == ShardFailure.DISK_FULL;
    }

    private void fail(Throwable e) {
        if (!quorumReached.isDone()) {
            outstanding.values().forEach(node -> lagging.hold(node.id(), stripeBytes()));
            quorumReached.completeExceptionally(
                    e instanceof CompletionException && e.getCause() != null ? e.getCause() : e);
        }
    }

    private boolean acceptsShards(NodeInfo node) {
        return node.health().acceptsShards() && !lagging.isLagging(node.id());
    }

    private long stripeBytes() {
        return (long) stripe.shardBytes() * stripe.scheme().totalShards();
    }
}
