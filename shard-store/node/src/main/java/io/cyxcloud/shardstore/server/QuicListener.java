package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.FrameDecoder;
import io.cyxcloud.shardstore.protocol.FrameEncoder;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.QuicSetup;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Accepts QUIC connections on one UDP socket and one event loop. A connection has one stream for
 * HELLO and one per request.
 */
final class QuicListener {
    private static final FrameEncoder ENCODER = new FrameEncoder();

    private QuicListener() {}

    /** Binds the socket. Accepted connections are added to {@code connections}. */
    static ChannelFuture bind(
            ShardServerContext scope,
            NetThreads threads,
            InetSocketAddress address,
            ChannelGroup connections) {
        Bootstrap socket = new Bootstrap().group(threads.group());
        QuicSetup.configureSocket(socket, threads);
        return socket.handler(codec(scope, connections)).bind(address);
    }

    private static ChannelHandler codec(ShardServerContext scope, ChannelGroup connections) {
        ServerLimits limits = scope.limits();
        int datagramBytes = scope.transports().datagramBytesMax();
        QuicServerCodecBuilder codec =
                new QuicServerCodecBuilder()
                        .sslEngineProvider(quic -> scope.credentials().newQuicEngine(quic.alloc()))
                        .maxIdleTimeout(limits.idleTimeoutMs(), TimeUnit.MILLISECONDS)
                        .initialMaxStreamsBidirectional(ServerConnection.lanesMax(limits))
                        .option(
                                QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                                QuicSetup.segmentAllocator(datagramBytes))
                        .handler(
                                new ChannelInitializer<QuicChannel>() {
                                    @Override
                                    protected void initChannel(QuicChannel quic) {
                                        accept(scope, connections, quic);
                                    }
                                })
                        .streamHandler(
                                new ChannelInitializer<QuicStreamChannel>() {
                                    @Override
                                    protected void initChannel(QuicStreamChannel stream) {
                                        open(stream);
                                    }
                                });
        QuicSetup.configureTransport(codec, datagramBytes);
        return codec.build();
    }

    private static void accept(
            ShardServerContext scope, ChannelGroup connections, QuicChannel quic) {
        if (connections.size() >= scope.limits().connectionsMax()) {
            var _ = quic.close();
            return;
        }
        connections.add(quic);
        quic.pipeline().addLast(new QuicHandshake(scope));
    }

    private static void open(QuicStreamChannel stream) {
        ServerConnection connection = QuicHandshake.connectionOf(stream.parent());
        if (connection == null || !connection.canOpenLane()) {
            FrameLane.ofRequest(stream).abort();
            return;
        }
        Channel channel = stream;
        channel.pipeline()
                .addLast(new FrameDecoder())
                .addLast(ENCODER)
                .addLast(new ServerLane(connection, FrameLane.ofRequest(stream)));
    }
}
