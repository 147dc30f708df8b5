package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to one node over at most one lazily opened connection. Requests queue in FIFO
 * order while the connection is opening or at capacity, or while the node signals backpressure. If
 * a QUIC connect fails, TCP is tried; if TCP works, UDP is treated as blocked for a while. After a
 * failed connect, requests fail immediately until the backoff expires.
 *
 * <p>{@link #submit} and {@link #close} are thread-safe. Everything else runs on the channel's
 * event loop.
 */
final class NodeConnection {
    private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

    /**
     * The QUIC retry interval doubles each time UDP is still blocked, up to 64 times its initial
     * value.
     */
    private static final int QUIC_DOUBLINGS_MAX = 6;

    private final NodeId node;
    private final NodeEndpoint endpoint;
    private final ShardClientConfig config;
    private final TransportConfig transport;
    private final PeerCredentials credentials;
    private final NetThreads threads;
    private final EventLoop loop;
    private final AtomicInteger admitted = new AtomicInteger();
    private final ArrayDeque<Request<?>> waiting = new ArrayDeque<>();
    private @Nullable ClientLink link;
    private @Nullable ScheduledFuture<?> idleTimer;
    private boolean connecting;
    private boolean closed;
    private boolean draining;
    private boolean dialsQuic;
    private boolean quicFailed;
    private int quicFailures;
    private int backoffMs;
    private long retryNanos = System.nanoTime();
    private long quicBlockedUntilNanos = System.nanoTime();
    private long pausedUntilNanos = System.nanoTime();
    private long roundTripNanos = TransportChoice.UNMEASURED;

    NodeConnection(
            NodeId node,
            NodeEndpoint endpoint,
            ShardClientConfig config,
            TransportConfig transport,
            PeerCredentials credentials,
            NetThreads threads) {
        this.node = node;
        this.endpoint = endpoint;
        this.config = config;
        this.transport = transport;
        this.credentials = credentials;
        this.threads = threads;
        loop = threads.group().next();
    }

    /** Takes ownership of a request. The outcome is reported through its future. */
    void submit(Request<?> request) {
        int limit = config.requestsInFlightMax() + config.requestsWaitingMax();
        if (admitted.incrementAndGet() > limit) {
            admitted.decrementAndGet();
            request.complete(
                    new ShardException(
                            ShardFailure.BUSY, "too many requests are queued for node " + node));
            return;
        }
        try {
            loop.execute(() -> enqueue(request));
        } catch (RejectedExecutionException e) {
            admitted.decrementAndGet();
            request.complete(unavailable("client is closed"));
        }
    }

    private void enqueue(Request<?> request) {
        if (closed) {
            complete(request, unavailable("client is closed"));
            return;
        }
        if (link == null && !connecting && retryNanos - System.nanoTime() > 0) {
            long waitNanos = retryNanos - System.nanoTime();
            int waitMs = 1 + (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(waitNanos));
            complete(
                    request,
                    new ShardException(
                            ShardFailure.UNAVAILABLE,
                            "node " + node + " at " + endpoint + " could not be reached",
                            waitMs,
                            null));
            return;
        }
        stopIdleTimer();
        request.timer =
                loop.schedule(
                        () -> abandon(request, ShardFailure.TIMEOUT, "request timed out"),
                        config.requestTimeoutMs(),
                        TimeUnit.MILLISECONDS);
        var _ =
                request.future.whenComplete((_, _) -> {
                    if (request.future.isCancelled()) {
                        onCancelled(request);
                    }
                });
        waiting.add(request);
        if (link == null && !connecting) {
            connect(prefersQuic());
        }
        drain();
    }

    private boolean prefersQuic() {
        boolean works =
                PeerCredentials.isQuicAvailable() && quicBlockedUntilNanos - System.nanoTime() <= 0;
        return TransportChoice.useQuic(
                transport.mode(), transport.locality().apply(node), roundTripNanos, works);
    }

    /** Abandons a request whose future the caller cancelled. */
    private void onCancelled(Request<?> request) {
        try {
            loop.execute(() -> abandon(request, ShardFailure.REJECTED, "cancelled"));
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and closing its channel has completed every request.
        }
    }

    private void abandon(Request<?> request, ShardFailure failure, String reason) {
        if (request.completed) {
            return;
        }
        ShardException cause = new ShardException(failure, "node " + node + ": " + reason);
        if (link == null || !link.abandon(request, cause)) {
            waiting.remove(request);
            complete(request, cause);
        }
    }

    /** Starts as many queued requests as the connection has capacity for. */
    void drain() {
        if (draining || link == null || pausedUntilNanos - System.nanoTime() > 0) {
            return;
        }
        draining = true; // Guards against reentry, because completing a request calls this method.
        try {
            while (link != null && !waiting.isEmpty() && link.fits(waiting.peek())) {
                link.begin(waiting.remove());
            }
        } finally {
            draining = false;
        }
    }

    /** Completes a request that is no longer queued or in flight. */
    void complete(Request<?> request, @Nullable ShardException failure) {
        request.completed = true;
        if (request.timer != null) {
            request.timer.cancel(false);
        }
        admitted.decrementAndGet();
        request.complete(failure);
        drain();
        startIdleTimer();
    }

    /** Stops sending new requests for the given time because the node is busy. */
    void pauseSending(int ms) {
        int waitMs = Math.min(ms, config.backoffMsMax());
        pausedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        var _ = loop.schedule(this::drain, waitMs + 1L, TimeUnit.MILLISECONDS);
    }

    private void connect(boolean quic) {
        connecting = true;
        dialsQuic = quic;
        if (quic) {
            QuicDialer.dial(this, loop, this::onConnectFailed);
        } else {
            TcpDialer.dial(this, loop, this::onConnectFailed);
        }
    }

    private void onConnectFailed(Throwable cause) {
        if (connecting) {
            onDisconnected(unavailable(String.valueOf(cause)), true);
        }
    }

    ClientLink newLink(LinkChannel channel) {
        return new ClientLink(node, this, config, transport, channel);
    }

    /** Closes the link if it does not become ready within the timeout. */
    void scheduleHandshakeTimeout(ClientLink opening, Channel channel) {
        var timeout =
                loop.schedule(
                        opening::abortUnlessReady,
                        2L * config.connectTimeoutMs(),
                        TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> timeout.cancel(false));
    }

    NodeId node() {
        return node;
    }

    NodeEndpoint endpoint() {
        return endpoint;
    }

    ShardClientConfig config() {
        return config;
    }

    TransportConfig transport() {
        return transport;
    }

    PeerCredentials credentials() {
        return credentials;
    }

    NetThreads threads() {
        return threads;
    }

    void onReady(ClientLink opened, long measuredNanos) {
        connecting = false;
        roundTripNanos = measuredNanos;
        if (quicFailed) {
            quicFailed = false;
            long blockedMs = (long) transport.quicRetryMs() << quicFailures;
            quicFailures = Math.min(quicFailures + 1, QUIC_DOUBLINGS_MAX);
            quicBlockedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(blockedMs);
        } else if (dialsQuic) {
            quicFailures = 0;
        }
        if (closed) {
            opened.abort(unavailable("client is closed"));
            return;
        }
        LOG.info(
                "connected to node {} over {}, round trip {} us",
                node,
                dialsQuic ? "QUIC" : "TCP",
                TimeUnit.NANOSECONDS.toMicros(measuredNanos));
        backoffMs = 0;
        link = opened;
        drain();
        startIdleTimer();
    }

    void onClosed(ClientLink closedLink, ShardException cause, boolean wasReady, boolean wasIdle) {
        if (link == closedLink || connecting) {
            onDisconnected(cause, !wasReady || !wasIdle);
        }
    }

    /**
     * Handles a closed channel or failed connect by reconnecting or by failing the queued requests.
     */
    private void onDisconnected(ShardException cause, boolean backOff) {
        boolean quicConnectFailed = connecting && dialsQuic;
        link = null;
        connecting = false;
        stopIdleTimer();
        if (quicConnectFailed && !closed && !waiting.isEmpty()) {
            quicFailed = true;
            connect(false);
            return;
        }
        quicFailed = false;
        if (backOff) {
            backoffMs = Math.clamp(backoffMs * 2L, config.backoffMsMin(), config.backoffMsMax());
            retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMs);
        }
        if (!backOff && !closed && !waiting.isEmpty()) {
            connect(prefersQuic()); // An idle connection closed just as a new request arrived.
            return;
        }
        while (!waiting.isEmpty()) {
            complete(waiting.remove(), cause);
        }
    }

    private void startIdleTimer() {
        if (idleTimer == null && link != null && link.isIdle() && waiting.isEmpty()) {
            ClientLink idle = link;
            idleTimer =
                    loop.schedule(
                            () -> idle.abort(unavailable("idle")),
                            config.idleTimeoutMs(),
                            TimeUnit.MILLISECONDS);
        }
    }

    private void stopIdleTimer() {
        if (idleTimer != null) {
            idleTimer.cancel(false);
            idleTimer = null;
        }
    }

    /** Asynchronously fails every request and closes the channel. */
    void close() {
        try {
            loop.execute(() -> {
                closed = true;
                if (link != null) {
                    link.abort(unavailable("client is closed"));
                }
                while (!waiting.isEmpty()) {
                    complete(waiting.remove(), unavailable("client is closed"));
                }
            });
        } catch (RejectedExecutionException e) {
            // The event loop has stopped and has closed the channel.
        }
    }

    private ShardException unavailable(String reason) {
        return new ShardException(
                ShardFailure.UNAVAILABLE, "node " + node + " at " + endpoint + ": " + reason);
    }
}
