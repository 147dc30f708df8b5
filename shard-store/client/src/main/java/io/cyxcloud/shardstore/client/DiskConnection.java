package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to one disk over at most one lazily opened connection. Requests queue in FIFO
 * order while the connection is opening or at capacity, or while the disk signals backpressure. If
 * a QUIC connect fails, TCP is tried; if TCP works, UDP is treated as blocked for a while. After a
 * failed connect, requests fail immediately until the backoff expires.
 *
 * <p>{@link #submit}, {@link #cancel}, {@link #abort}, {@link #close} and the retirement checks are
 * thread-safe. Everything else runs on the channel's event loop. One periodic check enforces all
 * timeouts.
 */
final class DiskConnection implements DiskRoute {
    private static final Logger LOG = LoggerFactory.getLogger(DiskConnection.class);

    /**
     * The QUIC retry interval doubles each time UDP is still blocked, up to 64 times its initial
     * value.
     */
    private static final int QUIC_DOUBLINGS_MAX = 6;

    /** Well below the idle timeout of a QUIC connection, whose end would abort its uploads. */
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final DiskId disk;
    private final DiskEndpoint endpoint;
    private final ShardClientConfig config;
    private final TransportConfig transport;
    private final PeerCredentials credentials;
    private final NetThreads threads;
    private final EventLoop loop;
    private final AtomicInteger admitted = new AtomicInteger();
    private final ArrayDeque<Request<?>> waiting = new ArrayDeque<>();

    /** The uploads of the current link whose ABORT waits for a lane. */
    private final ArrayDeque<Long> aborts = new ArrayDeque<>();

    private @Nullable ClientLink link;
    private volatile boolean retired;
    private volatile boolean checkScheduled;
    private long activeNanos = System.nanoTime();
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

    DiskConnection(
            DiskId disk,
            DiskEndpoint endpoint,
            ShardClientConfig config,
            TransportConfig transport,
            PeerCredentials credentials,
            NetThreads threads) {
        this.disk = disk;
        this.endpoint = endpoint;
        this.config = config;
        this.transport = transport;
        this.credentials = credentials;
        this.threads = threads;
        loop = threads.group().next();
    }

    @Override
    public void submit(Request<?> request) {
        if (admitted.incrementAndGet() > config.requestsMax()) {
            admitted.decrementAndGet();
            request.complete(
                    new ShardException(
                            ShardFailure.BUSY, "too many requests are queued for disk " + disk));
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
                            "disk " + disk + " at " + endpoint + " could not be reached",
                            waitMs,
                            null));
            return;
        }
        scheduleCheck();
        waiting.add(request);
        if (link == null && !connecting) {
            connect(prefersQuic());
        }
        request.cancelWithFuture(this);
        drain();
    }

    private boolean prefersQuic() {
        boolean works =
                PeerCredentials.isQuicAvailable() && quicBlockedUntilNanos - System.nanoTime() <= 0;
        return TransportChoice.useQuic(
                transport.mode(), transport.locality().apply(disk), roundTripNanos, works);
    }

    @Override
    public void cancel(Request<?> request, ShardException cause) {
        try {
            loop.execute(() -> abandon(request, cause));
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and closing its channel has completed every request.
        }
    }

    @Override
    public void abort(long uploadId, Request<?> first) {
        try {
            loop.execute(() -> {
                if (link != null && first.id != 0) {
                    aborts.add(uploadId);
                    drain();
                }
            });
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and the disk discards the uploads of a closed channel.
        }
    }

    private void abandon(Request<?> request, ShardException cause) {
        if (request.completed) {
            return;
        }
        if ((link == null || !link.abandon(request, cause)) && waiting.remove(request)) {
            complete(request, cause);
        }
    }

    /** Starts as many queued requests as the connection has capacity for. */
    void drain() {
        if (draining || link == null) {
            return;
        }
        draining = true; // Guards against reentry, because completing a request calls this method.
        try {
            while (link != null && !aborts.isEmpty() && link.canBegin()) {
                long uploadId = aborts.remove();
                admitted.incrementAndGet();
                link.begin(
                        UnaryRequest.withoutResult(
                                id -> new Frame.Abort(id, uploadId), Frame.PutOk.class));
            }
            if (pausedUntilNanos - System.nanoTime() > 0) {
                return;
            }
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
        activeNanos = System.nanoTime();
        admitted.decrementAndGet();
        request.complete(failure);
        drain();
    }

    /** Stops sending new requests for the given time because the disk is busy. */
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
        return new ClientLink(disk, this, config, transport, channel);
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

    DiskId disk() {
        return disk;
    }

    DiskEndpoint endpoint() {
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
                "connected to disk {} over {}, round trip {} us",
                disk,
                dialsQuic ? "QUIC" : "TCP",
                TimeUnit.NANOSECONDS.toMicros(measuredNanos));
        backoffMs = 0;
        link = opened;
        activeNanos = System.nanoTime();
        scheduleCheck();
        drain();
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
        aborts.clear();
        connecting = false;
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

    private void scheduleCheck() {
        if (!checkScheduled) {
            checkScheduled = true;
            var _ = loop.schedule(this::check, config.checkPeriodMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        long now = System.nanoTime();
        long oldest = now - TimeUnit.MILLISECONDS.toNanos(config.requestTimeoutMs());
        while (!waiting.isEmpty() && waiting.peek().submittedNanos - oldest < 0) {
            complete(waiting.remove(), timeout());
        }
        if (link != null) {
            for (Request<?> request : link.submittedBefore(oldest)) {
                abandon(request, timeout());
            }
        }
        if (link != null) {
            checkIdle(link, now);
        }
        if (link != null || !waiting.isEmpty()) {
            var _ = loop.schedule(this::check, config.checkPeriodMs(), TimeUnit.MILLISECONDS);
        } else {
            checkScheduled = false;
        }
    }

    private void checkIdle(ClientLink open, long now) {
        open.checkCertificates(now);
        boolean hasUploads = open.expireUploads(now);
        if (!open.isIdle() || !waiting.isEmpty()) {
            return;
        }
        long idleNanos = now - activeNanos;
        if (hasUploads) {
            if (open.isQuic() && idleNanos > KEEP_ALIVE_NANOS) {
                submit(UnaryRequest.withoutResult(Frame.Ping::new, Frame.Pong.class));
            }
        } else if (retired || idleNanos > TimeUnit.MILLISECONDS.toNanos(config.idleTimeoutMs())) {
            open.abort(unavailable("idle"));
        }
    }

    private ShardException timeout() {
        return new ShardException(ShardFailure.TIMEOUT, "disk " + disk + ": request timed out");
    }

    /** Stops new requests. The connection closes after its last upload. */
    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }

    /** Returns whether there is neither a channel nor a request. */
    boolean isUnused() {
        return !checkScheduled;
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
                ShardFailure.UNAVAILABLE, "disk " + disk + " at " + endpoint + ": " + reason);
    }
}
