package io.cyxcloud.shardstore.relay;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.concurrent.TimeUnit;

/**
 * Tracks relay connections that have not yet been routed, each with a deadline. When the limit is
 * exceeded the oldest is evicted. A legitimate peer finishes quickly, so it gets through despite
 * any number of idle connections. Thread-safe.
 */
final class PendingHandshakes {
    private final RelayLimits limits;
    private final RelayCounters counters;
    private final LinkedHashSet<Channel> waiting = new LinkedHashSet<>();

    PendingHandshakes(RelayLimits limits, RelayCounters counters) {
        this.limits = limits;
        this.counters = counters;
    }

    void add(Channel channel) {
        Channel evicted = null;
        synchronized (waiting) {
            waiting.add(channel);
            if (waiting.size() > limits.pendingHandshakesMax()) {
                evicted = waiting.removeFirst();
            }
        }
        if (evicted != null) {
            close(evicted, RelayRejection.CROWDED_OUT);
        }
        var deadline =
                channel.eventLoop()
                        .schedule(
                                () -> {
                                    if (remove(channel)) {
                                        close(channel, RelayRejection.LATE);
                                    }
                                },
                                limits.handshakeTimeoutMs(),
                                TimeUnit.MILLISECONDS);
        channel.closeFuture()
                .addListener(_ -> {
                    deadline.cancel(false);
                    remove(channel);
                });
    }

    /** Removes a connection that has been routed. Returns false if it was no longer pending. */
    boolean remove(Channel channel) {
        synchronized (waiting) {
            return waiting.remove(channel);
        }
    }

    private void close(Channel channel, RelayRejection reason) {
        counters.rejected(reason);
        var _ = channel.close();
    }
}
