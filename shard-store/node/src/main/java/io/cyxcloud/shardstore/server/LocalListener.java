package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.LocalDisk;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the clients in the node's own process, on their threads. Payloads are neither copied nor
 * checked again, because the client computed their checksums from the same memory. Thread-safe.
 */
final class LocalListener implements LocalDisk {
    private final ShardServerContext scope;
    private final DiskEndpoint endpoint;
    private final LocalDisks registry;
    private final Set<LocalSession> sessions = ConcurrentHashMap.newKeySet();
    private final Future<?> checks;
    private volatile boolean stopped;

    private LocalListener(
            ShardServerContext scope,
            DiskEndpoint endpoint,
            LocalDisks registry,
            ScheduledExecutorService timer) {
        this.scope = scope;
        this.endpoint = endpoint;
        this.registry = registry;
        long periodMs = scope.limits().stallTimeoutMs();
        checks =
                timer.scheduleWithFixedDelay(
                        this::checkTimeouts, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** Adds the node to the registry until {@link #close}. */
    static LocalListener start(
            ShardServerContext scope,
            DiskEndpoint endpoint,
            LocalDisks registry,
            ScheduledExecutorService timer) {
        LocalListener listener = new LocalListener(scope, endpoint, registry, timer);
        registry.add(scope.self(), listener);
        return listener;
    }

    @Override
    public DiskEndpoint endpoint() {
        return endpoint;
    }

    @Override
    public Session connect(PeerIdentity client) {
        LocalSession session = new LocalSession(new PeerSession(scope, client));
        sessions.add(session);
        if (stopped) {
            session.close();
        }
        return session;
    }

    private void checkTimeouts() {
        for (LocalSession session : sessions) {
            session.peer.checkTimeouts(System.nanoTime());
        }
    }

    /** Closes every session. Clients then try the network, as for any other node. */
    void close() {
        stopped = true;
        registry.remove(scope.self(), this);
        checks.cancel(false);
        sessions.forEach(LocalSession::close);
    }

    private final class LocalSession implements Session {
        private final PeerSession peer;
        private final CompletableFuture<Void> closed = new CompletableFuture<>();

        LocalSession(PeerSession peer) {
            this.peer = peer;
        }

        @Override
        public Frame.Hello hello() {
            return peer.hello();
        }

        @Override
        public CompletableFuture<?> call(Frame.RequestStart request, @Nullable ByteBuf payload) {
            ShardException rejection = peer.admit(request, true);
            if (rejection != null) {
                if (payload != null) {
                    payload.release();
                }
                return CompletableFuture.failedFuture(rejection);
            }
            ShardSlice slice = null;
            if (request instanceof Frame.PayloadStart start && payload != null) {
                scope.counters().payloadBytesIn.add(start.lengthBytes());
                slice = start.sliceOf(payload);
            }
            return peer.execute(request, slice)
                    .whenComplete((result, failure) -> {
                        peer.release(request);
                        if (failure != null) {
                            var _ = peer.onFailure(request, failure);
                        } else if (result instanceof ShardSlice read) {
                            scope.counters().payloadBytesOut.add(read.blocks().readableBytes());
                        }
                    });
        }

        @Override
        public CompletableFuture<Void> closed() {
            return closed;
        }

        @Override
        public void close() {
            sessions.remove(this);
            peer.close();
            closed.complete(null);
        }
    }
}
