package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ServerName;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.TcpSetup;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens TLS connections over TCP. Runs on one event loop. */
final class TcpDialer {
    private TcpDialer() {}

    /**
     * Starts connecting to the owner's disk.
     *
     * @param failed called if the TCP connect fails; the link reports later failures
     */
    static void dial(DiskConnection owner, EventLoop loop, Consumer<Throwable> failed) {
        ShardClientConfig config = owner.config();
        new Bootstrap()
                .group(loop)
                .channel(owner.threads().channelType())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, config.connectTimeoutMs())
                .handler(
                        new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                open(owner, channel);
                            }
                        })
                .connect(new InetSocketAddress(owner.endpoint().host(), owner.endpoint().port()))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        failed.accept(connected.cause());
                    }
                });
    }

    private static void open(DiskConnection owner, Channel channel) {
        SslHandler ssl =
                owner.credentials().newHandler(channel.alloc(), ServerName.of(owner.disk()));
        ssl.setHandshakeTimeoutMillis(owner.config().connectTimeoutMs());
        TcpSetup.configure(channel, ssl);
        FrameLane lane = FrameLane.ofConnection(channel);
        ClientLink link = owner.newLink(new OneLane(channel, lane));
        channel.pipeline()
                .addLast(new Handshake(ssl, link, lane))
                .addLast(new LaneReader(link, lane));
        owner.scheduleHandshakeTimeout(link, channel);
    }

    /** Multiplexes all requests over a single lane. */
    private record OneLane(Channel channel, FrameLane lane) implements LinkChannel {
        @Override
        public boolean canOpenLane() {
            return true;
        }

        @Override
        public void open(BiConsumer<@Nullable FrameLane, @Nullable Throwable> opened) {
            opened.accept(lane, null);
        }

        /**
         * Prefers the kernel's estimate, because event loop delays dominate the HELLO round trip on
         * a busy machine.
         */
        @Override
        public long roundTripNanos(long helloNanos) {
            if (channel instanceof EpollSocketChannel socket) {
                long kernelNanos = TimeUnit.MICROSECONDS.toNanos(socket.tcpInfo().rtt());
                return Math.min(helloNanos, Math.max(1, kernelNanos));
            }
            return helloNanos;
        }

        @Override
        public void close() {
            var _ = channel.close();
        }
    }

    private static final class Handshake extends ChannelInboundHandlerAdapter {
        private final SslHandler ssl;
        private final ClientLink link;
        private final FrameLane lane;

        private Handshake(SslHandler ssl, ClientLink link, FrameLane lane) {
            this.ssl = ssl;
            this.link = link;
            this.lane = lane;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    link.begin(ssl.engine().getSession(), lane);
                } else {
                    link.abort(
                            new ShardException(
                                    ShardFailure.UNAVAILABLE, "TLS: " + handshake.cause()));
                }
            }
            context.fireUserEventTriggered(event);
        }
    }
}
