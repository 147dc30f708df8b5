package io.cyxcloud.shardstore.relay;

import io.cyxcloud.shardstore.protocol.ServerName;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Routes a new relay connection by its first bytes. TLS with the relay's SNI name is a node that
 * registers. TLS with a node's SNI name is a client, which is forwarded to that node without
 * decryption. A ticket is a node's callback connection for a waiting client.
 */
final class RelayConnectionRouter extends AbstractSniHandler<Channel> {
    private static final int CLIENT_HELLO_BYTES_MAX = 16 << 10;

    private final RelayContext relay;
    private boolean rejected;

    RelayConnectionRouter(RelayContext relay) {
        super(CLIENT_HELLO_BYTES_MAX, 0); // PendingHandshakes enforces the timeout.
        this.relay = relay;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws Exception {
        if (rejected) {
            // Remaining bytes are passed in again while the channel closes.
            in.skipBytes(in.readableBytes());
        } else if (in.getByte(in.readerIndex()) != (byte) (RelayTicket.MAGIC >> 24)) {
            super.decode(context, in, out);
        } else if (in.readableBytes() >= RelayTicket.PREAMBLE_SIZE_BYTES) {
            context.channel().config().setAutoRead(false);
            boolean isTicket = in.readInt() == RelayTicket.MAGIC;
            RelayTicket ticket = RelayTicket.read(in);
            if (!isTicket || !relay.registry().completeCallback(ticket, context.channel())) {
                reject(context); // The client is no longer waiting.
            }
        }
    }

    @Override
    protected Future<Channel> lookup(ChannelHandlerContext context, @Nullable String name) {
        Channel channel = context.channel();
        if (ServerName.RELAY.equals(name)) {
            return context.executor().newSucceededFuture(channel);
        }
        channel.config().setAutoRead(false);
        return relay.registry().requestCallback(ServerName.disk(name), channel);
    }

    @Override
    protected void onLookupComplete(
            ChannelHandlerContext context, @Nullable String name, Future<Channel> found) {
        if (!found.isSuccess()) {
            reject(context);
        } else if (ServerName.RELAY.equals(name)) {
            acceptNodeControl(context);
        } else {
            join(context.channel(), found.getNow());
        }
    }

    private void reject(ChannelHandlerContext context) {
        rejected = true;
        var _ = context.close();
    }

    /** Terminates TLS at the relay for a node's control connection. */
    private void acceptNodeControl(ChannelHandlerContext context) {
        Channel channel = context.channel();
        SslHandler ssl = relay.credentials().newHandler(channel.alloc());
        channel.pipeline()
                .addFirst(
                        new ReadTimeoutHandler(
                                relay.limits().keepaliveTimeoutMs(), TimeUnit.MILLISECONDS))
                .addLast(new FixedLengthFrameDecoder(RelaySignal.SIZE_BYTES))
                .addLast(new NodeControlHandler(relay, ssl, channel))
                .replace(this, "tls", ssl);
    }

    private void join(Channel client, Channel node) {
        if (!client.isActive()) {
            var _ = node.close();
            return;
        }
        relay.pendingHandshakes().remove(client);
        relay.pendingHandshakes().remove(node);
        RelayForwarder.closeTogether(client, node);
        node.eventLoop()
                .execute(() -> {
                    if (node.isActive()) {
                        RelayForwarder responses =
                                new RelayForwarder(client, relay.counters().bytesFromDisks);
                        node.pipeline()
                                .addFirst(stallTimeout())
                                .replace(RelayConnectionRouter.class, "passage", responses);
                        node.read();
                    }
                });
        client.pipeline()
                .addFirst(stallTimeout())
                .addFirst(
                        new IdleStateHandler(
                                0, 0, relay.limits().idleTimeoutMs(), TimeUnit.MILLISECONDS))
                // The new handler receives the buffered ClientHello.
                .replace(this, "passage", new RelayForwarder(node, relay.counters().bytesToDisks));
    }

    /** Detects a dead peer, which TCP does not report while its data is not being read. */
    private WriteTimeoutHandler stallTimeout() {
        return new WriteTimeoutHandler(relay.limits().stallTimeoutMs(), TimeUnit.MILLISECONDS);
    }
}
