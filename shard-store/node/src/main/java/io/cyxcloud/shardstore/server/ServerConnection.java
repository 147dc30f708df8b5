package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one authenticated peer, with one lane over TCP or one lane per request over
 * QUIC. Holds the session, the negotiated settings and the timeouts that its lanes share. Confined
 * to one event loop.
 */
final class ServerConnection {
    private static final Logger log = LoggerFactory.getLogger(ServerConnection.class);
    private static final int CHECKS_PER_TIMEOUT = 4;

    /** Sends the reason to the peer and closes the transport. */
    @FunctionalInterface
    interface Closer {
        void close(ShardFailure failure, String message);
    }

    final ShardServerContext scope;
    final PeerIdentity peer;
    final PeerSession session;
    private final @Nullable X509Certificate certificate;
    private final Closer closer;
    private final List<ServerLane> lanes = new ArrayList<>();
    private final ScheduledFuture<?> checks;
    private boolean closing;
    private int version;
    private int bodyBytesMax;
    private long activeNanos = System.nanoTime();

    /**
     * Creates the connection and starts its periodic checks.
     *
     * @param certificate the peer's certificate, or null to skip revocation checks
     */
    ServerConnection(
            ShardServerContext scope,
            PeerIdentity peer,
            @Nullable X509Certificate certificate,
            EventExecutor loop,
            Closer closer) {
        this.scope = scope;
        this.peer = peer;
        this.certificate = certificate;
        this.closer = closer;
        ServerLimits limits = scope.limits();
        session = new PeerSession(scope, peer);
        int shortestMs =
                Math.min(
                        limits.stallTimeoutMs(),
                        Math.min(limits.idleTimeoutMs(), limits.handshakeTimeoutMs()));
        long periodMs = Math.max(1, shortestMs / CHECKS_PER_TIMEOUT);
        checks =
                loop.scheduleWithFixedDelay(
                        this::checkTimeouts, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    Frame.Hello hello() {
        return session.hello();
    }

    /**
     * Returns the maximum number of open lanes: one for HELLO, one per allowed request, and as many
     * again for requests that are being rejected or closed.
     */
    static long lanesMax(ServerLimits limits) {
        return 1 + 2L * limits.requestsPerConnectionMax();
    }

    boolean canOpenLane() {
        return lanes.size() < lanesMax(scope.limits());
    }

    void onLaneOpened(ServerLane lane) {
        lanes.add(lane);
        if (isNegotiated()) {
            lane.limitFrames(bodyBytesMax);
        }
    }

    void onClosed(ServerLane lane) {
        lanes.remove(lane);
    }

    /**
     * Negotiates the protocol version. Returns false if that fails and the connection is closed.
     */
    boolean onHello(Frame.Hello hello) {
        if (isNegotiated()) {
            close(ShardFailure.PROTOCOL, "second HELLO");
            return false;
        }
        try {
            version = hello().negotiate(hello);
        } catch (ShardException e) {
            close(e.failure(), e.reason());
            return false;
        }
        bodyBytesMax = hello.bodyBytesMax();
        lanes.forEach(lane -> lane.limitFrames(bodyBytesMax));
        return true;
    }

    boolean isNegotiated() {
        return version > 0;
    }

    boolean isClosing() {
        return closing;
    }

    void touch() {
        activeNanos = System.nanoTime();
    }

    void close(ShardFailure failure, String message) {
        if (!closing) {
            log.info("{}: closing the connection of {}: {}", scope.self(), peer, message);
            closing = true;
            closer.close(failure, message);
        }
    }

    private void checkTimeouts() {
        long now = System.nanoTime();
        session.checkTimeouts(now);
        boolean idle = !session.hasUploads();
        for (ServerLane lane : List.copyOf(lanes)) {
            lane.checkTimeouts(now);
            idle &= lane.isIdle();
        }
        ServerLimits limits = scope.limits();
        long quietMs = isNegotiated() ? limits.idleTimeoutMs() : limits.handshakeTimeoutMs();
        if (idle && now - activeNanos > TimeUnit.MILLISECONDS.toNanos(quietMs)) {
            close(ShardFailure.UNAVAILABLE, "idle");
        } else if (certificate != null && scope.credentials().isRevoked(certificate)) {
            close(ShardFailure.REJECTED, "the certificate of " + peer + " is revoked");
        }
    }

    /** Cancels all requests after the underlying channel has closed. */
    void onClosed() {
        closing = true;
        checks.cancel(false);
        for (ServerLane lane : List.copyOf(lanes)) {
            lane.cancelAll();
        }
        lanes.clear();
        session.close();
    }
}
