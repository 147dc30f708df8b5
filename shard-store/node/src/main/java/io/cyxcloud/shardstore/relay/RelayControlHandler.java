package io.cyxcloud.shardstore.relay;

import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.PeerTls;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's side of its control connection to a relay. Runs on its event loop. */
final class RelayControlHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(RelayControlHandler.class);

    /** Receives the relay's signals. */
    interface Listener {
        /** Called when the relay has registered the node, which clients can now reach there. */
        void onRegistered();

        /** Called when a client is waiting for a callback connection. */
        void onCallback(RelayTicket ticket);
    }

    private final SslHandler ssl;
    private final PeerCredentials credentials;
    private final int keepaliveMs;
    private final Listener listener;
    private boolean isRelay;
    private @Nullable ScheduledFuture<?> keepaliveTask;

    /**
     * Creates the handler.
     *
     * @param keepaliveMs interval between keepalives, which the relay echoes
     */
    RelayControlHandler(
            SslHandler ssl, PeerCredentials credentials, int keepaliveMs, Listener listener) {
        this.ssl = ssl;
        this.credentials = credentials;
        this.keepaliveMs = keepaliveMs;
        this.listener = listener;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                verifyRelay(context);
            } else {
                fail(context, handshake.cause());
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void verifyRelay(ChannelHandlerContext context) {
        try {
            PeerIdentity peer = PeerTls.peer(ssl.engine().getSession());
            if (peer.role() != PeerRole.RELAY) {
                fail(context, new IllegalStateException(peer + " is not a relay"));
                return;
            }
        } catch (ShardException e) {
            fail(context, e);
            return;
        }
        isRelay = true;
        Channel channel = context.channel();
        keepaliveTask =
                context.executor()
                        .scheduleAtFixedRate(
                                () -> {
                                    RelaySignal signal = RelaySignal.of(RelaySignal.Kind.ALIVE);
                                    var _ = channel.writeAndFlush(signal.encode(channel.alloc()));
                                },
                                keepaliveMs,
                                keepaliveMs,
                                TimeUnit.MILLISECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
        if (!isRelay) {
            return;
        }
        if (credentials.isRevoked(PeerTls.certificate(ssl.engine().getSession()))) {
            fail(context, new IllegalStateException("its certificate is revoked"));
            return;
        }
        RelaySignal.read(message)
                .ifPresent(signal -> {
                    switch (signal.kind()) {
                        case WELCOME -> listener.onRegistered();
                        case CALL -> listener.onCallback(signal.ticket());
                        case ALIVE -> {} // The read itself resets the timeout.
                    }
                });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (keepaliveTask != null) {
            keepaliveTask.cancel(false);
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, cause);
    }

    private static void fail(ChannelHandlerContext context, Throwable cause) {
        LOG.warn("relay {}: {}", context.channel().remoteAddress(), cause.toString());
        var _ = context.close();
    }
}
