package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.DatagramSizes;
import io.cyxcloud.shardstore.protocol.FrameDecoder;
import io.cyxcloud.shardstore.protocol.FrameEncoder;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.QuicSetup;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Opens QUIC connections, each on its own UDP socket. Runs on one event loop. */
final class QuicDialer {
    private static final FrameEncoder ENCODER = new FrameEncoder();

    /**
     * UDP does not signal that a peer has died, so a connection closes after this long without
     * traffic. The next request reconnects.
     */
    private static final int IDLE_TIMEOUT_MS = 10_000;

    private QuicDialer() {}

    /**
     * Starts connecting to the owner's disk.
     *
     * @param failed called if the handshake does not complete in time; the link reports later
     *     failures
     */
    static void dial(DiskConnection owner, EventLoop loop, Consumer<Throwable> failed) {
        InetSocketAddress disk =
                new InetSocketAddress(owner.endpoint().host(), owner.endpoint().port());
        if (disk.isUnresolved()) {
            failed.accept(new java.net.UnknownHostException(owner.endpoint().host()));
            return;
        }
        int datagramBytes =
                DatagramSizes.forAddress(disk.getAddress(), owner.transport().datagramBytes());
        Bootstrap socket = new Bootstrap().group(loop);
        QuicSetup.configureSocket(socket, owner.threads());
        QuicClientCodecBuilder codec =
                new QuicClientCodecBuilder()
                        .sslEngineProvider(quic -> owner.credentials().newQuicEngine(quic.alloc()))
                        .maxIdleTimeout(IDLE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        QuicSetup.configureTransport(codec, datagramBytes);
        socket.handler(codec.build())
                .bind(new InetSocketAddress(0))
                .addListener(bound -> {
                    Channel udp = ((io.netty.channel.ChannelFuture) bound).channel();
                    if (bound.isSuccess()) {
                        connect(owner, udp, disk, datagramBytes, failed);
                    } else {
                        failed.accept(bound.cause());
                    }
                });
    }

    private static void connect(
            DiskConnection owner,
            Channel udp,
            InetSocketAddress disk,
            int datagramBytes,
            Consumer<Throwable> failed) {
        QuicChannel.newBootstrap(udp)
                .option(
                        io.netty.channel.ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        owner.transport().quicHandshakeTimeoutMs())
                .option(
                        QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                        QuicSetup.segmentAllocator(datagramBytes))
                .handler(new ChannelInboundHandlerAdapter())
                .streamHandler(new ChannelInboundHandlerAdapter())
                .remoteAddress(disk)
                .connect()
                .addListener(connected -> {
                    if (connected.isSuccess()) {
                        onConnected(owner, (QuicChannel) connected.getNow(), datagramBytes);
                    } else {
                        var _ = udp.close();
                        failed.accept(connected.cause());
                    }
                });
    }

    private static void onConnected(DiskConnection owner, QuicChannel quic, int datagramBytes) {
        QuicSetup.adjustSegmentsToPeer(quic, datagramBytes);
        Streams streams = new Streams(quic);
        ClientLink link = owner.newLink(streams);
        streams.link = link;
        quic.pipeline().addLast(new ConnectionEventHandler(link));
        Channel udp = quic.parent();
        quic.closeFuture()
                .addListener(_ -> {
                    link.onClosed();
                    var _ = udp.close();
                });
        owner.scheduleHandshakeTimeout(link, quic);
        streams.open((lane, failure) -> {
            SSLEngine engine = quic.sslEngine();
            if (lane == null || engine == null) {
                link.abort(
                        new ShardException(
                                ShardFailure.UNAVAILABLE, "cannot open a stream: " + failure));
            } else {
                link.begin(engine.getSession(), lane);
            }
        });
    }

    /** Opens one QUIC stream per request. */
    private static final class Streams implements LinkChannel {
        private final QuicChannel quic;
        private @Nullable ClientLink link;

        private Streams(QuicChannel quic) {
            this.quic = quic;
        }

        @Override
        public boolean canOpenLane() {
            return quic.isActive() && quic.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0;
        }

        @Override
        public void open(BiConsumer<@Nullable FrameLane, @Nullable Throwable> opened) {
            ClientLink reader = link;
            if (reader == null) {
                throw new IllegalStateException("no link yet");
            }
            FrameLane[] lane = new FrameLane[1];
            quic.createStream(
                            QuicStreamType.BIDIRECTIONAL,
                            new ChannelInitializer<QuicStreamChannel>() {
                                @Override
                                protected void initChannel(QuicStreamChannel stream) {
                                    lane[0] = FrameLane.ofRequest(stream);
                                    stream.pipeline()
                                            .addLast(new FrameDecoder())
                                            .addLast(ENCODER)
                                            .addLast(new LaneReader(reader, lane[0]));
                                }
                            })
                    .addListener(created ->
                            opened.accept(created.isSuccess() ? lane[0] : null, created.cause()));
        }

        @Override
        public long roundTripNanos(long helloNanos) {
            return helloNanos;
        }

        @Override
        public void close() {
            QuicSetup.close(quic, ShardFailure.UNAVAILABLE, "closed by the client");
        }
    }

    /** Handles connection-level QUIC events. */
    private static final class ConnectionEventHandler extends ChannelInboundHandlerAdapter {
        private final ClientLink link;

        private ConnectionEventHandler(ClientLink link) {
            this.link = link;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof QuicStreamLimitChangedEvent) {
                link.onCapacityChanged();
            } else if (event instanceof QuicConnectionCloseEvent close) {
                link.abort(
                        new ShardException(
                                close.isApplicationClose()
                                        ? ShardFailure.ofCode(close.error())
                                        : ShardFailure.UNAVAILABLE,
                                "the disk closed the connection: "
                                        + new String(close.reason(), StandardCharsets.UTF_8)));
            }
            context.fireUserEventTriggered(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
            link.abort(new ShardException(ShardFailure.UNAVAILABLE, broken.toString()));
        }
    }
}
