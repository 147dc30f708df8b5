package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.BlockCrcs;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.LocalNode;
import io.cyxcloud.shardstore.protocol.LocalNodes;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Client for storage nodes. Connections are opened on demand and multiplex all requests to a node.
 * A node in the same process is called directly instead. Thread-safe; only {@link #close} blocks.
 *
 * <p>Futures fail with {@link ShardException}. They complete on event loops, on a local node's disk
 * threads or on the caller's thread, so callbacks must not block. Cancelling a future cancels any
 * work that the node has not yet started. A request fails with REJECTED if the peer's certificate
 * does not name the requested node, and immediately with UNAVAILABLE while the node is unreachable.
 *
 * <p>A payload is released before its future completes, with one exception: when a request to a
 * local node times out or the node stops, its disk may still hold a reference.
 */
public final class ShardClient implements AutoCloseable {
    private final ShardClientConfig config;
    private final TransportConfig transport;
    private final PeerCredentials credentials;
    private final NetThreads threads;
    private final boolean ownsThreads;
    private final ConcurrentHashMap<NodeId, NodeConnections> nodes = new ConcurrentHashMap<>();
    private final LocalNodes localNodes;
    private final ConcurrentHashMap<NodeId, LocalConnection> locals = new ConcurrentHashMap<>();
    private final AtomicLong lastUploadId = new AtomicLong();
    private volatile boolean closed;

    /**
     * Creates a client with its own event loops. Throws IOException if the TLS files are unusable.
     */
    public ShardClient(ShardClientConfig config, TlsFiles tls) throws IOException {
        this(
                config,
                tls,
                new NetThreads(config.threads(), "shard-client"),
                true,
                TransportConfig.of(Transport.AUTO),
                new LocalNodes());
    }

    /** Creates a client on shared event loops with the given transport settings. */
    public ShardClient(
            ShardClientConfig config, TlsFiles tls, NetThreads threads, TransportConfig transport)
            throws IOException {
        this(config, tls, threads, transport, new LocalNodes());
    }

    /**
     * Creates a client on shared event loops that calls the given nodes without the network, with
     * the identity in its certificate.
     */
    public ShardClient(
            ShardClientConfig config,
            TlsFiles tls,
            NetThreads threads,
            TransportConfig transport,
            LocalNodes localNodes)
            throws IOException {
        this(config, tls, threads, false, transport, localNodes);
    }

    private ShardClient(
            ShardClientConfig config,
            TlsFiles tls,
            NetThreads threads,
            boolean ownsThreads,
            TransportConfig transport,
            LocalNodes localNodes)
            throws IOException {
        this.config = config;
        this.transport = transport;
        this.credentials = PeerCredentials.client(tls);
        this.localNodes = localNodes;
        this.threads = threads;
        this.ownsThreads = ownsThreads;
    }

    /**
     * Stores a shard. The future completes when the node confirms that the shard is durable.
     *
     * @param payload the entire shard; the client takes one reference and releases it exactly once,
     *     after the last read of the bytes and before the future completes
     * @param blake3 hash of the payload, which the node stores and checks when it scrubs
     */
    public CompletableFuture<Void> put(
            NodeId node, NodeEndpoint endpoint, ShardId id, ByteBuf payload, Bytes blake3) {
        int length = payload.readableBytes();
        if (length > ShardLimits.SHARD_SIZE_BYTES_MAX
                || blake3.size() != ShardLimits.HASH_SIZE_BYTES) {
            payload.release();
            return CompletableFuture.failedFuture(
                    new ShardException(
                            ShardFailure.REJECTED,
                            "invalid shard or hash size: "
                                    + length
                                    + " and "
                                    + blake3.size()
                                    + " bytes"));
        }
        BlockCrcs crcs = new BlockCrcs(ShardSlice.crcsOf(payload));
        return submit(
                node,
                endpoint,
                new PutRequest(
                        request -> new Frame.PutBegin(request, id, length, blake3, crcs), payload));
    }

    /**
     * Starts streaming a shard. Nothing is sent before the first write.
     *
     * @param lengthBytesMax 1 to {@link ShardLimits#SHARD_SIZE_BYTES_MAX}; the shard may be shorter
     */
    public ShardUpload open(NodeId node, NodeEndpoint endpoint, ShardId id, int lengthBytesMax) {
        return new StreamedUpload(
                route(node, endpoint), lastUploadId.incrementAndGet(), id, lengthBytesMax);
    }

    /**
     * Reads a range and verifies it against the shard's stored block checksums. The caller releases
     * the buffer. Fails with REJECTED if the range is outside the shard.
     */
    public CompletableFuture<ByteBuf> get(
            NodeId node, NodeEndpoint endpoint, ShardId id, int offset, int lengthBytes) {
        if (offset < 0
                || lengthBytes < 0
                || (long) offset + lengthBytes > ShardLimits.SHARD_SIZE_BYTES_MAX) {
            return CompletableFuture.failedFuture(
                    new ShardException(
                            ShardFailure.REJECTED, "invalid range " + offset + "+" + lengthBytes));
        }
        return submit(node, endpoint, new GetRequest(id, offset, lengthBytes));
    }

    /**
     * Returns a shard's size and hash. Fails with NOT_FOUND if the node does not hold the shard.
     */
    public CompletableFuture<ShardStat> stat(NodeId node, NodeEndpoint endpoint, ShardId id) {
        return submit(
                node,
                endpoint,
                new UnaryRequest<>(
                        request -> new Frame.Stat(request, id),
                        Frame.StatOk.class,
                        Frame.StatOk::stat));
    }

    /** Checks that the node responds, and connects to it if necessary. */
    public CompletableFuture<Void> ping(NodeId node, NodeEndpoint endpoint) {
        return submit(
                node, endpoint, UnaryRequest.withoutResult(Frame.Ping::new, Frame.Pong.class));
    }

    /**
     * Deletes a shard. Completes when the deletion is durable or the shard does not exist. Fails
     * with REJECTED unless this process has the placement, repair or operator role.
     */
    public CompletableFuture<Void> delete(NodeId node, NodeEndpoint endpoint, ShardId id) {
        return submit(
                node,
                endpoint,
                UnaryRequest.withoutResult(
                        request -> new Frame.Delete(request, id), Frame.DeleteOk.class));
    }

    /**
     * Lists one page of the node's shards in a range. Continue with {@link ShardRange#resumeAfter}
     * while more pages remain. Concurrent puts and deletes may or may not be reflected.
     *
     * @param countMax 1 to {@link ShardLimits#PAGE_SHARDS_MAX}
     */
    public CompletableFuture<ShardPage> list(
            NodeId node, NodeEndpoint endpoint, ShardRange range, int countMax) {
        return submit(
                node,
                endpoint,
                new UnaryRequest<>(
                        request -> new Frame.ListShards(request, range, countMax),
                        Frame.ListPage.class,
                        Frame.ListPage::page));
    }

    /**
     * Makes the node read a shard from disk and verify its checksums and hash. Fails with CORRUPT
     * on a mismatch and NOT_FOUND if the shard is absent.
     */
    public CompletableFuture<ShardStat> verify(NodeId node, NodeEndpoint endpoint, ShardId id) {
        return submit(
                node,
                endpoint,
                new UnaryRequest<>(
                        request -> new Frame.Verify(request, id),
                        Frame.StatOk.class,
                        Frame.StatOk::stat));
    }

    private <T> CompletableFuture<T> submit(
            NodeId node, NodeEndpoint endpoint, Request<T> request) {
        route(node, endpoint).submit(request);
        return request.future;
    }

    private NodeRoute route(NodeId node, NodeEndpoint endpoint) {
        if (closed) {
            return new NoRoute(ShardFailure.UNAVAILABLE, "client is closed");
        }
        LocalNode local = localNodes.find(node, endpoint);
        if (local != null) {
            LocalConnection known = locals.get(node);
            return known != null && known.leadsTo(local) ? known : connect(node, local);
        }
        NodeConnections connections = nodes.get(node);
        if (connections == null || !connections.endpoint().equals(endpoint)) {
            if (connections == null && nodes.size() >= config.nodesMax()) {
                return new NoRoute(ShardFailure.BUSY, "too many disks");
            }
            connections = nodes.compute(node, (_, old) -> connectionsFor(node, endpoint, old));
        }
        return connections.next();
    }

    private NodeRoute connect(NodeId node, LocalNode local) {
        PeerIdentity self;
        try {
            self = credentials.identity();
        } catch (ShardException e) {
            return new NoRoute(e.failure(), e.reason());
        }
        LocalConnection connection =
                locals.compute(
                        node,
                        (_, old) ->
                                old != null && old.leadsTo(local)
                                        ? old
                                        : LocalConnection.open(
                                                node, local, self, config, threads.group().next()));
        if (closed) {
            connection.close();
        }
        return connection;
    }

    /** Fails every request. */
    private record NoRoute(ShardFailure failure, String reason) implements NodeRoute {
        @Override
        public void submit(Request<?> request) {
            request.complete(new ShardException(failure, reason));
        }

        @Override
        public void cancel(Request<?> request, ShardException cause) {}

        @Override
        public void abort(long uploadId, Request<?> first) {}
    }

    private NodeConnections connectionsFor(
            NodeId node, NodeEndpoint endpoint, @Nullable NodeConnections old) {
        if (old != null && old.endpoint().equals(endpoint)) {
            return old;
        }
        if (old != null) {
            old.close(); // The node's endpoint has changed.
        }
        return new NodeConnections(
                endpoint,
                config.connectionsPerNode(),
                () -> new NodeConnection(node, endpoint, config, transport, credentials, threads));
    }

    /** Fails in-flight requests with UNAVAILABLE and closes every connection. */
    @Override
    public void close() {
        closed = true;
        nodes.values().forEach(NodeConnections::close);
        locals.values().forEach(LocalConnection::close);
        if (ownsThreads) {
            threads.close();
        }
    }
}
