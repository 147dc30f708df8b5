package io.cyxcloud.shardstore.relay;

import io.cyxcloud.events.value.DiskId;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Tracks a relay's registered nodes and the clients waiting for a callback. Each node has at most
 * one control connection, so their number is bounded by the certificates that the cluster CA has
 * issued. Thread-safe.
 */
final class RelayRegistry {
    private final RelayLimits limits;
    private final RelayCounters counters;
    private final Semaphore connectionPermits;
    private final SecureRandom random = new SecureRandom();
    private final Map<DiskId, NodeControlHandler> controlConnections = new ConcurrentHashMap<>();
    private final Map<RelayTicket, Promise<Channel>> pendingCallbacks = new ConcurrentHashMap<>();

    RelayRegistry(RelayLimits limits, RelayCounters counters) {
        this.limits = limits;
        this.counters = counters;
        this.connectionPermits = new Semaphore(limits.connectionsMax());
    }

    /**
     * Registers a node's control connection and closes any previous one, which is presumed dead.
     */
    void add(DiskId node, NodeControlHandler control) {
        NodeControlHandler before = controlConnections.put(node, control);
        if (before != null) {
            before.close();
        }
    }

    void remove(DiskId node, NodeControlHandler control) {
        controlConnections.remove(node, control);
    }

    int diskCount() {
        return controlConnections.size();
    }

    int connectionCount() {
        return limits.connectionsMax() - connectionPermits.availablePermits();
    }

    /**
     * Requests a callback connection from a node for a client.
     *
     * @return a future on the client's event loop that yields the node's connection, or is
     *     cancelled if there will be none
     */
    Future<Channel> requestCallback(Optional<DiskId> node, Channel client) {
        Promise<Channel> callback = client.eventLoop().newPromise();
        NodeControlHandler control = node.map(controlConnections::get).orElse(null);
        if (control == null || !tryAcquirePermits(control)) {
            counters.rejected(control == null ? RelayRejection.UNKNOWN : RelayRejection.FULL);
            callback.cancel(false);
            return callback;
        }
        RelayTicket ticket = RelayTicket.next(random);
        var _ = pendingCallbacks.put(ticket, callback);
        client.closeFuture()
                .addListener(_ -> {
                    callback.cancel(false);
                    var _ = pendingCallbacks.remove(ticket);
                    control.connectionPermits().release();
                    connectionPermits.release();
                });
        control.requestCallback(ticket);
        return callback;
    }

    private boolean tryAcquirePermits(NodeControlHandler control) {
        if (!connectionPermits.tryAcquire()) {
            return false;
        }
        boolean taken = control.connectionPermits().tryAcquire();
        if (!taken) {
            connectionPermits.release();
        }
        return taken;
    }

    /**
     * Hands a node's callback connection to the waiting client. Returns false if no client is
     * waiting for the ticket.
     */
    boolean completeCallback(RelayTicket ticket, Channel node) {
        Promise<Channel> pending = pendingCallbacks.remove(ticket);
        return pending != null && pending.trySuccess(node);
    }
}
