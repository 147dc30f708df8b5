package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.BlockCrcs;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.LocalDisk;
import io.cyxcloud.shardstore.protocol.LocalDisks;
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
 * Client for disks. Connections are opened on demand and multiplex all requests to a disk. A disk
 * in the same process is called directly instead. Thread-safe; only {@link #close} blocks.
 *
 * <p>Futures fail with {@link ShardException}. They complete on event loops, on a local node's disk
 * threads or on the caller's thread, so callbacks must not block. Cancelling a future cancels any
 * work that the disk has not yet started. A request fails with REJECTED if the peer's certificate
 * does not name the requested disk, and immediately with UNAVAILABLE while the disk is unreachable.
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
    private final ConcurrentHashMap<DiskId, DiskConnections> disks = new ConcurrentHashMap<>();
    private final LocalDisks localDisks;
    private final ConcurrentHashMap<DiskId, LocalConnection> locals = new ConcurrentHashMap<>();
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
                new LocalDisks());
    }

    /** Creates a client on shared event loops with the given transport settings. */
    public ShardClient(
            ShardClientConfig config, TlsFiles tls, NetThreads threads, TransportConfig transport)
            throws IOException {
        this(config, tls, threads, transport, new LocalDisks());
    }

    /**
     * Creates a client on shared event loops that calls the given disks without the network, with
     * the identity in its certificate.
     */
    public ShardClient(
            ShardClientConfig config,
            TlsFiles tls,
            NetThreads threads,
            TransportConfig transport,
            LocalDisks localDisks)
            throws IOException {
        this(config, tls, threads, false, transport, localDisks);
    }

    private ShardClient(
            ShardClientConfig config,
            TlsFiles tls,
            NetThreads threads,
            boolean ownsThreads,
            TransportConfig transport,
            LocalDisks localDisks)
            throws IOException {
        this.config = config;
        this.transport = transport;
        this.credentials = PeerCredentials.client(tls);
        this.localDisks = localDisks;
        this.threads = threads;
        this.ownsThreads = ownsThreads;
    }

    /**
     * Stores a shard. The future completes when the disk confirms that the shard is durable.
     *
     * @param payload the entire shard; the client takes one reference and releases it exactly once,
     *     after the last read of the bytes and before the future completes
     * @param blake3 hash of the payload, which the disk stores and checks when it scrubs
     */
    public CompletableFuture<Void> put(
            DiskId disk, DiskEndpoint endpoint, ShardId id, ByteBuf payload, Bytes blake3) {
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
                disk,
                endpoint,
                new PutRequest(
                        request -> new Frame.PutBegin(request, id, length, blake3, crcs), payload));
    }

    /**
     * Starts streaming a shard. Nothing is sent before the first write.
     *
     * @param lengthBytesMax 1 to {@link ShardLimits#SHARD_SIZE_BYTES_MAX}; the shard may be shorter
     */
    public ShardUpload open(DiskId disk, DiskEndpoint endpoint, ShardId id, int lengthBytesMax) {
        return new StreamedUpload(
                route(disk, endpoint), lastUploadId.incrementAndGet(), id, lengthBytesMax);
    }

    /**
     * Reads a range and verifies it against the shard's stored block checksums. The caller releases
     * the buffer. Fails with REJECTED if the range is outside the shard.
     */
    public CompletableFuture<ByteBuf> get(
            DiskId disk, DiskEndpoint endpoint, ShardId id, int offset, int lengthBytes) {
        if (offset < 0
                || lengthBytes < 0
                || (long) offset + lengthBytes > ShardLimits.SHARD_SIZE_BYTES_MAX) {
            return CompletableFuture.failedFuture(
                    new ShardException(
                            ShardFailure.REJECTED, "invalid range " + offset + "+" + lengthBytes));
        }
        return submit(disk, endpoint, new GetRequest(id, offset, lengthBytes));
    }

    /**
     * Returns a shard's size and hash. Fails with NOT_FOUND if the disk does not hold the shard.
     */
    public CompletableFuture<ShardStat> stat(DiskId disk, DiskEndpoint endpoint, ShardId id) {
        return submit(
                disk,
                endpoint,
                new UnaryRequest<>(
                        request -> new Frame.Stat(request, id),
                        Frame.StatOk.class,
                        Frame.StatOk::stat));
    }

    /** Checks that the disk responds, and connects to it if necessary. */
    public CompletableFuture<Void> ping(DiskId disk, DiskEndpoint endpoint) {
        return submit(
                disk, endpoint, UnaryRequest.withoutResult(Frame.Ping::new, Frame.Pong.class));
    }

    /**
     * Deletes a shard. Completes when the deletion is durable or the shard does not exist. Fails
     * with REJECTED unless this process has the placement, repair or operator role.
     */
    public CompletableFuture<Void> delete(DiskId disk, DiskEndpoint endpoint, ShardId id) {
        return submit(
                disk,
                endpoint,
                UnaryRequest.withoutResult(
                        request -> new Frame.Delete(request, id), Frame.DeleteOk.class));
    }

    /**
     * Lists one page of the disk's shards in a range. Continue with {@link ShardRange#resumeAfter}
     * while more pages remain. Concurrent puts and deletes may or may not be reflected.
     *
     * @param countMax 1 to {@link ShardLimits#PAGE_SHARDS_MAX}
     */
    public CompletableFuture<ShardPage> list(
            DiskId disk, DiskEndpoint endpoint, ShardRange range, int countMax) {
        return submit(
                disk,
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
    public CompletableFuture<ShardStat> verify(DiskId disk, DiskEndpoint endpoint, ShardId id) {
        return submit(
                disk,
                endpoint,
                new UnaryRequest<>(
                        request -> new Frame.Verify(request, id),
                        Frame.StatOk.class,
                        Frame.StatOk::stat));
    }

    /** See {@link io.cyxcloud.shardstore.protocol.ShardHandler#checksum}. */
    public CompletableFuture<Long> checksum(DiskId disk, DiskEndpoint endpoint) {
        return submit(
                disk,
                endpoint,
                new UnaryRequest<>(
                        Frame.Checksum::new, Frame.ChecksumOk.class, Frame.ChecksumOk::checksum));
    }

    private <T> CompletableFuture<T> submit(
            DiskId disk, DiskEndpoint endpoint, Request<T> request) {
        route(disk, endpoint).submit(request);
        return request.future;
    }

    private DiskRoute route(DiskId disk, DiskEndpoint endpoint) {
        if (closed) {
            return new NoRoute(ShardFailure.UNAVAILABLE, "client is closed");
        }
        LocalDisk local = localDisks.find(disk, endpoint);
        if (local != null) {
            LocalConnection known = locals.get(disk);
            return known != null && known.leadsTo(local) ? known : connect(disk, local);
        }
        DiskConnections connections = disks.get(disk);
        if (connections == null || !connections.endpoint().equals(endpoint)) {
            if (connections == null && disks.size() >= config.disksMax()) {
                return new NoRoute(ShardFailure.BUSY, "too many disks");
            }
            connections = disks.compute(disk, (_, old) -> connectionsFor(disk, endpoint, old));
        }
        return connections.next();
    }

    private DiskRoute connect(DiskId disk, LocalDisk local) {
        PeerIdentity self;
        try {
            self = credentials.identity();
        } catch (ShardException e) {
            return new NoRoute(e.failure(), e.reason());
        }
        LocalConnection connection =
                locals.compute(
                        disk,
                        (_, old) ->
                                old != null && old.leadsTo(local)
                                        ? old
                                        : LocalConnection.open(
                                                disk, local, self, config, threads.group().next()));
        if (closed) {
            connection.close();
        }
        return connection;
    }

    /** Fails every request. */
    private record NoRoute(ShardFailure failure, String reason) implements DiskRoute {
        @Override
        public void submit(Request<?> request) {
            request.complete(new ShardException(failure, reason));
        }

        @Override
        public void cancel(Request<?> request, ShardException cause) {}

        @Override
        public void abort(long uploadId, Request<?> first) {}
    }

    private DiskConnections connectionsFor(
            DiskId disk, DiskEndpoint endpoint, @Nullable DiskConnections old) {
        if (old != null && old.endpoint().equals(endpoint)) {
            return old;
        }
        if (old != null) {
            old.close(); // The disk's endpoint has changed.
        }
        return new DiskConnections(
                endpoint,
                config.connectionsPerDisk(),
                () -> new DiskConnection(disk, endpoint, config, transport, credentials, threads));
    }

    /** Fails in-flight requests with UNAVAILABLE and closes every connection. */
    @Override
    public void close() {
        closed = true;
        disks.values().forEach(DiskConnections::close);
        locals.values().forEach(LocalConnection::close);
        if (ownsThreads) {
            threads.close();
        }
    }
}
