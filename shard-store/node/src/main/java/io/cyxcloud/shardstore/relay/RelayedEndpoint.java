package io.cyxcloud.shardstore.relay;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.ServerName;
import io.cyxcloud.shardstore.server.ShardServer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node that cannot accept connections registered with the first relay that accepts it.
 *
 * <p>One thread maintains the control connection. After a disconnect it starts again with the first
 * relay, so the list order is the operator's preference. If no relay keeps the node for long, it
 * retries with exponential backoff up to {@value #BACKOFF_MS_MAX} ms.
 */
public final class RelayedEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedEndpoint.class);
    private static final int CONNECT_MS_MAX = 5_000;
    private static final int BACKOFF_MS_MIN = 250;
    private static final int BACKOFF_MS_MAX = 30_000;

    /** A session that lasts this long resets the backoff, regardless of why it ended. */
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A relay that is silent for this long is considered down. NAT mappings do not expire sooner.
     */
    private static final int KEEPALIVE_TIMEOUT_MS = 15_000;

    private static final int KEEPALIVES_PER_TIMEOUT = 3;

    private final List<DiskEndpoint> relays;
    private final ShardServer server;
    private final NetThreads threads;
    private final PeerCredentials credentials;
    private final int keepaliveTimeoutMs;
    private final BackgroundThread thread;
    private volatile @Nullable DiskEndpoint current;

    /**
     * Creates the endpoint.
     *
     * @param relays in order of preference, with the names and ports that clients use
     * @param server serves the clients; not closed by this endpoint
     * @param threads event loops; not closed by this endpoint
     * @throws IOException if the TLS files are unusable
     */
    public RelayedEndpoint(
            DiskId self,
            List<DiskEndpoint> relays,
            ShardServer server,
            TlsFiles tls,
            NetThreads threads)
            throws IOException {
        this(self, relays, server, tls, threads, KEEPALIVE_TIMEOUT_MS);
    }

    RelayedEndpoint(
            DiskId self,
            List<DiskEndpoint> relays,
            ShardServer server,
            TlsFiles tls,
            NetThreads threads,
            int keepaliveTimeoutMs)
            throws IOException {
        this.keepaliveTimeoutMs = keepaliveTimeoutMs;
        this.relays = List.copyOf(relays);
        this.server = server;
        this.threads = threads;
        this.credentials = PeerCredentials.client(tls);
        this.thread = new BackgroundThread("relay-" + self);
    }

    /** Starts connecting to the relays. */
    public void start() {
        thread.start(this::reconnectLoop);
    }

    /** Returns the relay through which clients reach the node, or empty if there is none. */
    public Optional<DiskEndpoint> current() {
        return Optional.ofNullable(current);
    }

    private void reconnectLoop() throws InterruptedException {
        int backoffMs = BACKOFF_MS_MIN;
        while (!thread.isStopping()) {
            backoffMs = tryRelays() ? BACKOFF_MS_MIN : Math.min(2 * backoffMs, BACKOFF_MS_MAX);
            // Jitter keeps nodes that lost the same relay from reconnecting at once.
            Thread.sleep(ThreadLocalRandom.current().nextInt(backoffMs / 2, backoffMs));
        }
    }

    /**
     * Tries each relay in order. Returns true after a stable session has ended, or false if there
     * was none.
     */
    private boolean tryRelays() throws InterruptedException {
        for (DiskEndpoint relay : relays) {
            long startNanos = System.nanoTime();
            if (runSession(relay) && System.nanoTime() - startNanos >= STABLE_NANOS) {
                return true;
            }
        }
        return false;
    }

    /**
     * Connects to a relay and blocks until the connection ends. Returns whether the node was
     * registered.
     */
    private boolean runSession(DiskEndpoint relay) throws InterruptedException {
        // Resolve the name here, because DNS lookups must not block event loops.
        InetSocketAddress address = new InetSocketAddress(relay.host(), relay.port());
        if (address.isUnresolved()) {
            LOG.warn("relay {}: cannot resolve the host name", relay);
            return false;
        }
        RelaySession session = new RelaySession(relay, address);
        ChannelFuture connected =
                new Bootstrap()
                        .group(threads.group())
                        .channel(threads.channelType())
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        open(channel, session);
                                    }
                                })
                        .connect(address);
        try {
            if (!connected.await().isSuccess()) {
                LOG.warn("relay {}: {}", relay, connected.cause().toString());
                return false;
            }
            var _ = connected.channel().closeFuture().await();
            LOG.warn(
                    "relay {} {}",
                    relay,
                    session.registered ? "disconnected" : "did not accept this disk");
        } finally {
            current = null;
            var _ = connected.channel().close();
        }
        return session.registered;
    }

    private void open(Channel channel, RelaySession session) {
        SslHandler ssl = credentials.newHandler(channel.alloc(), ServerName.RELAY);
        ssl.setHandshakeTimeoutMillis(CONNECT_MS_MAX);
        channel.pipeline()
                .addLast(new ReadTimeoutHandler(keepaliveTimeoutMs, TimeUnit.MILLISECONDS))
                .addLast(ssl)
                .addLast(new FixedLengthFrameDecoder(RelaySignal.SIZE_BYTES))
                .addLast(
                        new RelayControlHandler(
                                ssl,
                                credentials,
                                keepaliveTimeoutMs / KEEPALIVES_PER_TIMEOUT,
                                session));
    }

    /** The state of one control connection to a relay. */
    private final class RelaySession implements RelayControlHandler.Listener {
        private final DiskEndpoint relay;
        private final InetSocketAddress address;
        private volatile boolean registered;

        private RelaySession(DiskEndpoint relay, InetSocketAddress address) {
            this.relay = relay;
            this.address = address;
        }

        @Override
        public void onRegistered() {
            registered = true;
            current = relay;
            LOG.info("registered with relay {}", relay);
        }

        /**
         * Connects to the same resolved address, because one name may resolve to several relays.
         */
        @Override
        public void onCallback(RelayTicket ticket) {
            server.connect(address, ticket.preamble());
        }
    }

    /** Disconnects from the relay. Existing client connections continue to be served. */
    @Override
    public void close() {
        thread.interrupt(ChronoUnit.FOREVER.getDuration());
    }
}
