package io.cyxcloud.shardstore.relay;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.PeerTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;

/**
 * Makes nodes behind NAT reachable. Each node keeps a control connection to the relay. When a
 * client arrives, the node opens a second connection and the relay joins the two. TLS is end to end
 * between client and node, so the relay sees only the target node and the traffic volume.
 *
 * <p>Start and close the relay from one thread. The statistics are thread-safe.
 */
public final class Relay implements AutoCloseable {
    private static final int BACKLOG = 1_024;
    private static final int CLOSE_WAIT_MS_MAX = 2_000;

    private final DiskEndpoint bind;
    private final NetThreads threads;
    private final RelayContext scope;
    private final ChannelGroup connections =
            new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /**
     * Creates a relay.
     *
     * @param threads event loops, which the relay does not close
     * @throws IOException if the TLS files are unusable
     * @throws IllegalArgumentException if the certificate does not have the relay role
     */
    public Relay(DiskEndpoint bind, RelayLimits limits, TlsFiles tls, NetThreads threads)
            throws IOException {
        PeerIdentity identity = PeerTls.self(tls);
        if (identity.role() != PeerRole.RELAY) {
            throw new IllegalArgumentException(
                    tls.certificate() + " names " + identity + ", expected a relay");
        }
        this.bind = bind;
        this.threads = threads;
        RelayCounters counters = new RelayCounters();
        this.scope =
                new RelayContext(
                        limits,
                        PeerCredentials.server(tls, _ -> {}),
                        new PendingHandshakes(limits, counters),
                        new RelayRegistry(limits, counters),
                        counters);
    }

    /** Starts accepting connections. Throws IOException if the address cannot be bound. */
    public void start() throws IOException {
        ChannelFuture binding =
                new ServerBootstrap()
                        .group(threads.group())
                        .channel(threads.serverChannelType())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        connections.add(channel);
                                        scope.pendingHandshakes().add(channel);
                                        channel.pipeline()
                                                .addLast(new RelayConnectionRouter(scope));
                                    }
                                })
                        .bind(bind.host(), bind.port())
                        .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException("the relay cannot listen on " + bind, binding.cause());
        }
        connections.add(binding.channel());
    }

    public RelayStats stats() {
        RelayCounters counters = scope.counters();
        return new RelayStats(
                scope.registry().diskCount(),
                scope.registry().connectionCount(),
                counters.bytesToDisks.sum(),
                counters.bytesFromDisks.sum(),
                counters.rejected());
    }

    /** Closes every connection. */
    @Override
    public void close() {
        connections.close().awaitUninterruptibly(CLOSE_WAIT_MS_MAX);
    }
}
