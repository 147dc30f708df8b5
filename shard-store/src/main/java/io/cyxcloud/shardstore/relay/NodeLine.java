package io.cyxcloud.shardstore.relay;

import io.cyxcloud.events.value.NodeId;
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
 * The relay's side of a node's control connection. After TLS identifies the node, the relay registers it and requests a callback connection for each client. Runs on its event loop unless a method states otherwise.
 */
final class NodeLine extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLine.class);

    private final RelayScope relay;
    private final SslHandler secure;
    private final Channel channel;
    private final Semaphore room;
    private @Nullable NodeId node;
    private @Nullable X509Certificate certificate;

    NodeLine(RelayScope relay, SslHandler secure, Channel channel) {
        this.relay = relay;
        this.secure = secure;
        this.channel = channel;
        this.room = new Semaphore(relay.limits().connectionsPerNodeMax());
    }

    /**
 * Returns the permits for client connections to this node.
 */
    Semaphore room() {
        return room;
    }

    /**
 * Requests a callback connection from the node for a waiting client. Thread-safe.
 */
    void call(Ticket ticket) {
        say(new Signal(Signal.Kind.CALL, ticket));
    }

    /**
 * Closes the control connection. Thread-safe.
 */
    void end() {
        var _ = channel.close();
    }

    private void say(Signal signal) {
        if (channel.isWritable()) {
            var _ = channel.writeAndFlush(signal.encode(channel.alloc()));
        } else {
            end(); // The node is not reading and thousands of signals are queued.
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                welcome();
            } else {
                refuse(handshake.cause());
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void welcome() {
        try {
            X509Certificate shown = PeerTls.certificate(secure.engine().getSession());
            PeerIdentity peer = PeerIdentity.of(shown);
            if (peer.role() != PeerRole.NODE) {
                throw new ShardException(ShardFailure.REFUSED, peer + " is not a node");
            }
            NodeId name = new NodeId(peer.name());
            certificate = shown;
            node = name;
            relay.newcomers().remove(channel);
            relay.switchboard().add(name, this);
            say(Signal.of(Signal.Kind.WELCOME));
            LOG.info("node {} registered from {}", name, channel.remoteAddress());
        } catch (ShardException e) {
            refuse(e);
        }
    }

    private void refuse(Throwable cause) {
        relay.counters().refused(RelayRefusal.UNTRUSTED);
        LOG.info("{}: {}", channel.remoteAddress(), cause.toString());
        end();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
        if (certificate == null) {
            return;
        }
        if (relay.credentials().isRevoked(certificate)) {
            LOG.warn(
                    "disconnecting node {}: its certificate is revoked", node);
            end();
            return;
        }
        say(Signal.of(Signal.Kind.ALIVE));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (node != null) {
            relay.switchboard().remove(node, this);
            LOG.info("node {} disconnected", node);
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (node != null) { // A rejected peer has already been logged.
            LOG.info("node {}: {}", node, cause.toString());
        }
        end();
    }
}
