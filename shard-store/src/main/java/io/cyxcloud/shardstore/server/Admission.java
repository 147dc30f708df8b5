package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.ShardFailure;
import org.jspecify.annotations.Nullable;

/**
 * Admits requests against both the connection's and the node's budget. Thread-safe.
 */
final class Admission {
    private final Budget node;
    private volatile boolean stopping;

    Admission(Budget node) {
        this.node = node;
    }

    /**
 * Acquires capacity in both budgets and returns null, or acquires nothing and returns the reason.
 */
    @Nullable ShardFailure tryTake(Budget connection, int requestBytes) {
        if (stopping) {
            return ShardFailure.UNAVAILABLE;
        }
        if (!connection.tryTake(requestBytes)) {
            return ShardFailure.BUSY;
        }
        if (!node.tryTake(requestBytes)) {
            connection.give(requestBytes);
            return ShardFailure.BUSY;
        }
        return null;
    }

    void give(Budget connection, int requestBytes) {
        connection.give(requestBytes);
        node.give(requestBytes);
    }

    /**
 * Rejects all further requests.
 */
    void stop() {
        stopping = true;
    }

    Budget node() {
        return node;
    }
}
