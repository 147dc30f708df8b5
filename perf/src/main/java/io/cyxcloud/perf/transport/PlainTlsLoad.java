package io.cyxcloud.perf.transport;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The baseline: Netty with TLS and no protocol. A request is the bare payload. The server responds
 * with one byte once it has received all of it, without inspecting it.
 */
final class PlainTlsLoad implements TransportLoad {
    private final NetThreads serverThreads = new NetThreads(1, "plain-server");
    private final NetThreads clientThreads = new NetThreads(1, "plain-client");
    private final ConcurrentLinkedQueue<CompletableFuture<Void>> waiting =
            new ConcurrentLinkedQueue<>();
    private final ByteBuf payload;
    private final Channel server;
    private final Channel client;

    PlainTlsLoad(int sizeBytes, TlsFiles serverTls, TlsFiles clientTls) throws IOException {
        payload = PooledByteBufAllocator.DEFAULT.directBuffer(sizeBytes).writeZero(sizeBytes);
        SslContext accepting = PeerTls.server(serverTls);
        SslContext connecting = PeerTls.client(clientTls);
        server =
                new ServerBootstrap()
                        .group(serverThreads.group())
                        .channel(serverThreads.serverChannelType())
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(
                                initializer(channel ->
                                        channel.pipeline()
                                                .addLast(accepting.newHandler(channel.alloc()))
                                                .addLast(new ByteCountingHandler(sizeBytes))))
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .syncUninterruptibly()
                        .channel();
        client =
                new Bootstrap()
                        .group(clientThreads.group())
                        .channel(clientThreads.channelType())
                        .option(ChannelOption.TCP_NODELAY, true)
                        .handler(
                                initializer(channel ->
                                        channel.pipeline()
                                                .addLast(connecting.newHandler(channel.alloc()))
                                                .addLast(new ResponseHandler())))
                        .connect(server.localAddress())
                        .syncUninterruptibly()
                        .channel();
    }

    @Override
    public String name() {
        return "plain Netty, TLS over TCP";
    }

    @Override
    public CompletableFuture<?> request() {
        CompletableFuture<Void> response = new CompletableFuture<>();
        client.eventLoop()
                .execute(() -> {
                    waiting.add(response);
                    var _ = client.writeAndFlush(payload.retainedDuplicate(), client.voidPromise());
                });
        return response;
    }

    @Override
    public void close() {
        var _ = client.close().awaitUninterruptibly();
        var _ = server.close().awaitUninterruptibly();
        payload.release();
        clientThreads.close();
        serverThreads.close();
    }

    private static ChannelInitializer<Channel> initializer(
            java.util.function.Consumer<Channel> setUp) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                setUp.accept(channel);
            }
        };
    }

    private static final class ByteCountingHandler extends SimpleChannelInboundHandler<ByteBuf> {
        private final int sizeBytes;
        private long received;

        private ByteCountingHandler(int sizeBytes) {
            this.sizeBytes = sizeBytes;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            long before = received / sizeBytes;
            received += bytes.readableBytes();
            for (long responses = received / sizeBytes - before; responses > 0; responses--) {
                var _ = context.writeAndFlush(context.alloc().buffer(1).writeByte(1));
            }
        }
    }

    private final class ResponseHandler extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            for (int responses = bytes.readableBytes(); responses > 0; responses--) {
                CompletableFuture<Void> next = waiting.poll();
                if (next != null) {
                    next.complete(null);
                }
            }
        }
    }
}
