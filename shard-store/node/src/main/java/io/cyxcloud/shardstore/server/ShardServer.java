package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.PeerTls;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the shard protocol with mutual TLS 1.3, over TCP and over QUIC on the same port number.
 * Each connection multiplexes many requests. Start and close the server from one thread. The
 * counters are thread-safe.
 */
public final class ShardServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardServer.class);
    private static final int CLOSE_WAIT_MS_MAX = 2_000;

    private final DiskEndpoint bind;
    private final NetThreads threads;
    private final ShardServerContext scope;
    private final ChannelGroup connections =
            new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final List<Channel> listeners = new ArrayList<>();
    private @Nullable LocalListener local;

    /** Creates a server on both transports with shared event loops, which it does not close. */
    public ShardServer(
            DiskId self,
            DiskEndpoint bind,
            ShardHandler handler,
            ServerLimits limits,
            TlsFiles tls,
            NetThreads threads)
            throws IOException {
        this(self, bind, handler, limits, tls, threads, ServerTransports.both());
    }

    /**
     * Creates a server with shared event loops, which it does not close.
     *
     * @throws IOException if the TLS files are unusable
     * @throws IllegalArgumentException if the certificate does not belong to node {@code self}
     */
    public ShardServer(
            DiskId self,
            DiskEndpoint bind,
            ShardHandler handler,
            ServerLimits limits,
            TlsFiles tls,
            NetThreads threads,
            ServerTransports transports)
            throws IOException {
        PeerIdentity identity = PeerTls.self(tls);
        if (!identity.equals(new PeerIdentity(PeerRole.DISK, self.value()))) {
            throw new IllegalArgumentException(
                    tls.certificate() + " names " + identity + ", expected disk " + self);
        }
        this.bind = bind;
        this.threads = threads;
        ServerCounters counters = new ServerCounters();
        scope =
                new ShardServerContext(
                        self,
                        handler,
                        limits,
                        transports,
                        PeerCredentials.server(tls, counters::rejected),
                        new AdmissionControl(
                                new InFlightBudget(
                                        limits.requestsPerNodeMax(), limits.bytesPerDiskMax())),
                        counters);
    }

    /** Starts accepting connections. Throws IOException if an address cannot be bound. */
    public void start() throws IOException {
        InetSocketAddress address = new InetSocketAddress(bind.host(), bind.port());
        listeners.add(awaitBind("TCP", TcpListener.bind(scope, threads, address, connections)));
        if (scope.transports().quic() && PeerCredentials.isQuicAvailable()) {
            listeners.add(
                    awaitBind("UDP", QuicListener.bind(scope, threads, address, connections)));
        }
    }

    /**
     * Also serves the clients in this process that share the registry. Call at most once.
     *
     * @param advertised the endpoint in the cluster map, which may differ from the listen address
     */
    public void serveLocally(LocalDisks registry, DiskEndpoint advertised) {
        local = LocalListener.start(scope, advertised, registry, threads.group().next());
    }

    /**
     * Opens a callback connection to a relay and serves the client that the relay joins to it. Does
     * not require {@link #start}.
     *
     * @param preamble the bytes to send to the relay before TLS starts
     */
    public void connect(InetSocketAddress relay, byte[] preamble) {
        TcpListener.connect(scope, threads, relay, connections, preamble)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        LOG.info(
                                "failed to open a callback connection to relay {}: {}",
                                relay,
                                connected.cause().toString());
                    }
                });
    }

    private Channel awaitBind(String protocol, ChannelFuture binding) throws IOException {
        binding.awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException(
                    "disk " + scope.self() + " cannot listen on " + protocol + " " + bind,
                    binding.cause());
        }
        return binding.channel();
    }

    public int requestsInFlight() {
        return scope.admission().nodeBudget().requestCount();
    }

    /** Returns the number of uploads that have begun and are neither finished nor aborted. */
    public int uploadsOpen() {
        return scope.admission().uploadCount();
    }

    /** Returns the payload bytes being received, stored or sent. */
    public long bytesInFlight() {
        return scope.admission().nodeBudget().byteCount();
    }

    /** Returns the counters since startup. */
    public ServerStats stats() {
        return scope.counters().snapshot();
    }

    public int connectionCount() {
        return connections.size();
    }

    /** Rejects new requests, waits up to 2 s for those in flight, then closes every connection. */
    @Override
    public void close() {
        scope.admission().stop();
        listeners.stream()
                .filter(listener -> !(listener instanceof DatagramChannel))
                .forEach(listener -> listener.close().awaitUninterruptibly(CLOSE_WAIT_MS_MAX));
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_WAIT_MS_MAX);
        while (requestsInFlight() > 0 && System.nanoTime() < deadline) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        if (local != null) {
            local.close();
        }
        connections.close().awaitUninterruptibly(CLOSE_WAIT_MS_MAX);
        // Close the UDP socket last, because QUIC connections send their close frames through it.
        listeners.forEach(listener -> listener.close().awaitUninterruptibly(CLOSE_WAIT_MS_MAX));
    }
}
