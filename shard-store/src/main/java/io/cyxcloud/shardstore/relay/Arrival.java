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
 * Routes a new relay connection by its first bytes. TLS with the relay's SNI name is a node that registers. TLS with a node's SNI name is a client, which is forwarded to that node without decryption. A ticket is a node's callback connection for a waiting client.
 */
final class Arrival extends AbstractSniHandler<Channel> {
    private static final int CLIENT_HELLO_BYTES_MAX = 16 << 10;

    private final RelayScope relay;
    private boolean refused;

    Arrival(RelayScope relay) {
        super(CLIENT_HELLO_BYTES_MAX, 0); // PendingHandshakes enforces the timeout.
        this.relay = relay;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws Exception {
        if (refused) {
            in.skipBytes(in.readableBytes()); // Remaining bytes are passed in again while the channel closes.
        } else if (in.getByte(in.readerIndex()) != (byte) (Ticket.MAGIC >> 24)) {
            super.decode(context, in, out);
        } else if (in.readableBytes() >= Ticket.OPENING_SIZE_BYTES) {
            context.channel().config().setAutoRead(false);
            boolean isTicket = in.readInt() == Ticket.MAGIC;
            Ticket ticket = Ticket.read(in);
            if (!isTicket || !relay.switchboard().answer(ticket, context.channel())) {
                refuse(context); // The client is no longer waiting.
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
        return relay.switchboard().call(ServerName.node(name), channel);
    }

    @Override
    protected void onLookupComplete(
            ChannelHandlerContext context, @Nullable String name, Future<Channel> found) {
        if (!found.isSuccess()) {
            refuse(context);
        } else if (ServerName.RELAY.equals(name)) {
            answer(context);
        } else {
            join(context.channel(), found.getNow());
        }
    }

    private void refuse(ChannelHandlerContext context) {
        refused = true;
        var _ = context.close();
    }

    /**
 * Terminates TLS at the relay for a node's control connection.
 */
    private void answer(ChannelHandlerContext context) {
        Channel channel = context.channel();
        SslHandler secure = relay.credentials().newHandler(channel.alloc());
        channel.pipeline()
                .addFirst(new ReadTimeoutHandler(relay.limits().silenceMs(), TimeUnit.MILLISECONDS))
                .addLast(new FixedLengthFrameDecoder(Signal.SIZE_BYTES))
                .addLast(new NodeLine(relay, secure, channel))
                .replace(this, "tls", secure);
    }

    private void join(Channel client, Channel node) {
        if (!client.isActive()) {
            var _ = node.close();
            return;
        }
        relay.newcomers().remove(client);
        relay.newcomers().remove(node);
        Passage.closeTogether(client, node);
        node.eventLoop()
                .execute(() -> {
                    if (node.isActive()) {
                        Passage answers = new Passage(client, relay.counters().bytesFromNodes);
                        node.pipeline()
                                .addFirst(stallLimit())
                                .replace(Arrival.class, "passage", answers);
                        node.read();
                    }
                });
        client.pipeline()
                .addFirst(stallLimit())
                .addFirst(
                        new IdleStateHandler(0, 0, relay.limits().idleMs(), TimeUnit.MILLISECONDS))
                // The new handler receives the buffered ClientHello.
                .replace(this, "passage", new Passage(node, relay.counters().bytesToNodes));
    }

    /**
 * Detects a dead peer, which TCP does not report while its data is not being read.
 */
    private WriteTimeoutHandler stallLimit() {
        return new WriteTimeoutHandler(relay.limits().stallMs(), TimeUnit.MILLISECONDS);
    }
}
