package io.cyxcloud.shardstore.relay;

import io.cyxcloud.events.value.NodeId;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Tracks a relay's registered nodes and the clients waiting for a callback. Each node has at most one control connection, so their number is bounded by the certificates that the cluster CA has issued. Thread-safe.
 */
final class Switchboard {
    private final RelayLimits limits;
    private final RelayCounters counters;
    private final Semaphore room;
    private final SecureRandom random = new SecureRandom();
    private final Map<NodeId, NodeLine> lines = new ConcurrentHashMap<>();
    private final Map<Ticket, Promise<Channel>> calls = new ConcurrentHashMap<>();

    Switchboard(RelayLimits limits, RelayCounters counters) {
        this.limits = limits;
        this.counters = counters;
        this.room = new Semaphore(limits.connectionsMax());
    }

    /**
 * Registers a node's control connection and closes any previous one, which is presumed dead.
 */
    void add(NodeId node, NodeLine line) {
        NodeLine before = lines.put(node, line);
        if (before != null) {
            before.end();
        }
    }

    void remove(NodeId node, NodeLine line) {
        lines.remove(node, line);
    }

    int nodeCount() {
        return lines.size();
    }

    int connectionCount() {
        return limits.connectionsMax() - room.availablePermits();
    }

    /**
 * Requests a callback connection from a node for a client.
 * @return a future on the client's event loop that yields the node's connection, or is cancelled if there will be none
 */
    Future<Channel> call(Optional<NodeId> node, Channel client) {
        Promise<Channel> answer = client.eventLoop().newPromise();
        NodeLine line = node.map(lines::get).orElse(null);
        if (line == null || !takeRoom(line)) {
            counters.refused(line == null ? RelayRefusal.UNKNOWN : RelayRefusal.FULL);
            answer.cancel(false);
            return answer;
        }
        Ticket ticket = Ticket.next(random);
        var _ = calls.put(ticket, answer);
        client.closeFuture()
                .addListener(_ -> {
                    answer.cancel(false);
                    var _ = calls.remove(ticket);
                    line.room().release();
                    room.release();
                });
        line.call(ticket);
        return answer;
    }

    private boolean takeRoom(NodeLine line) {
        if (!room.tryAcquire()) {
            return false;
        }
        boolean taken = line.room().tryAcquire();
        if (!taken) {
            room.release();
        }
        return taken;
    }

    /**
 * Hands a node's callback connection to the waiting client. Returns false if no client is waiting for the ticket.
 */
    boolean answer(Ticket ticket, Channel node) {
        Promise<Channel> call = calls.remove(ticket);
        return call != null && call.trySuccess(node);
    }
}
