package io.cyxcloud.shardstore.relay;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.PeerTls;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The relay's side of a node's control connection. After TLS identifies the node, the relay
 * registers it and requests a callback connection for each client. Runs on its event loop unless a
 * method states otherwise.
 */
final class NodeControlHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeControlHandler.class);

    private final RelayContext relay;
    private final SslHandler ssl;
    private final Channel channel;
    private final Semaphore connectionPermits;
    private @Nullable DiskId node;
    private @Nullable X509Certificate certificate;

    NodeControlHandler(RelayContext relay, SslHandler ssl, Channel channel) {
        this.relay = relay;
        this.ssl = ssl;
        this.channel = channel;
        this.connectionPermits = new Semaphore(relay.limits().connectionsPerNodeMax());
    }

    /** Returns the permits for client connections to this node. */
    Semaphore connectionPermits() {
        return connectionPermits;
    }

    /** Requests a callback connection from the node for a waiting client. Thread-safe. */
    void requestCallback(RelayTicket ticket) {
        send(new RelaySignal(RelaySignal.Kind.CALL, ticket));
    }

    /** Closes the control connection. Thread-safe. */
    void close() {
        var _ = channel.close();
    }

    private void send(RelaySignal signal) {
        if (channel.isWritable()) {
            var _ = channel.writeAndFlush(signal.encode(channel.alloc()));
        } else {
            close(); // The node is not reading and thousands of signals are queued.
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                register();
            } else {
                reject(handshake.cause());
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void register() {
        try {
            X509Certificate presented = PeerTls.certificate(ssl.engine().getSession());
            PeerIdentity peer = PeerIdentity.of(presented);
            if (peer.role() != PeerRole.DISK) {
                throw new ShardException(ShardFailure.REJECTED, peer + " is not a disk");
            }
            DiskId name = new DiskId(peer.name());
            certificate = presented;
            node = name;
            relay.pendingHandshakes().remove(channel);
            relay.registry().add(name, this);
            send(RelaySignal.of(RelaySignal.Kind.WELCOME));
            LOG.info("disk {} registered from {}", name, channel.remoteAddress());
        } catch (ShardException e) {
            reject(e);
        }
    }

    private void reject(Throwable cause) {
        relay.counters().rejected(RelayRejection.UNTRUSTED);
        LOG.info("{}: {}", channel.remoteAddress(), cause.toString());
        close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
        if (certificate == null) {
            return;
        }
        if (relay.credentials().isRevoked(certificate)) {
            LOG.warn("disconnecting disk {}: its certificate is revoked", node);
            close();
            return;
        }
        send(RelaySignal.of(RelaySignal.Kind.ALIVE));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (node != null) {
            relay.registry().remove(node, this);
            LOG.info("disk {} disconnected", node);
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (node != null) { // A rejected peer has already been logged.
            LOG.info("disk {}: {}", node, cause.toString());
        }
        close();
    }
}
