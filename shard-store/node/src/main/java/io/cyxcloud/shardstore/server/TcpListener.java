package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.TcpSetup;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;

/** Serves TLS over TCP, on accepted connections and on callback connections to a relay. */
final class TcpListener {
    private static final int BACKLOG = 1_024;

    private TcpListener() {}

    /** Binds the socket. Accepted connections are added to {@code connections}. */
    static ChannelFuture bind(
            ShardServerContext scope,
            NetThreads threads,
            InetSocketAddress address,
            ChannelGroup connections) {
        return new ServerBootstrap()
                .group(threads.group())
                .channel(threads.serverChannelType())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(
                        new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                accept(scope, connections, channel);
                            }
                        })
                .bind(address);
    }

    /**
     * Opens an outbound connection and serves it as if it had been accepted.
     *
     * @param preamble the bytes to send before TLS starts
     */
    static ChannelFuture connect(
            ShardServerContext scope,
            NetThreads threads,
            InetSocketAddress address,
            ChannelGroup connections,
            byte[] preamble) {
        return new Bootstrap()
                .group(threads.group())
                .channel(threads.channelType())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, scope.limits().handshakeTimeoutMs())
                .handler(
                        new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                accept(scope, connections, channel);
                                channel.pipeline().addFirst(new PreambleWriter(preamble));
                            }
                        })
                .connect(address);
    }

    /** Sends the preamble before TLS starts and then removes itself. */
    private static final class PreambleWriter extends ChannelInboundHandlerAdapter {
        private final byte[] bytes;

        private PreambleWriter(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var _ = context.writeAndFlush(Unpooled.wrappedBuffer(bytes));
            context.fireChannelActive();
            context.pipeline().remove(this);
        }
    }

    private static void accept(
            ShardServerContext scope, ChannelGroup connections, Channel channel) {
        if (connections.size() >= scope.limits().connectionsMax()) {
            var _ = channel.close();
            return;
        }
        connections.add(channel);
        SslHandler ssl = scope.credentials().newHandler(channel.alloc());
        ssl.setHandshakeTimeoutMillis(scope.limits().handshakeTimeoutMs());
        TcpSetup.configure(channel, ssl);
        channel.pipeline().addLast(new ServerHandshake(ssl, scope));
    }
}
