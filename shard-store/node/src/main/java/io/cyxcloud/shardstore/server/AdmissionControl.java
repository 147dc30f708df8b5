package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.ShardFailure;
import org.jspecify.annotations.Nullable;

/** Admits requests against both the connection's and the node's budget. Thread-safe. */
final class AdmissionControl {
    private final InFlightBudget nodeBudget;
    private volatile boolean stopping;

    AdmissionControl(InFlightBudget nodeBudget) {
        this.nodeBudget = nodeBudget;
    }

    /**
     * Acquires capacity in both budgets and returns null, or acquires nothing and returns the
     * reason.
     */
    @Nullable ShardFailure tryAcquire(InFlightBudget connection, int requestBytes) {
        if (stopping) {
            return ShardFailure.UNAVAILABLE;
        }
        if (!connection.tryAcquire(requestBytes)) {
            return ShardFailure.BUSY;
        }
        if (!nodeBudget.tryAcquire(requestBytes)) {
            connection.release(requestBytes);
            return ShardFailure.BUSY;
        }
        return null;
    }

    void release(InFlightBudget connection, int requestBytes) {
        connection.release(requestBytes);
        nodeBudget.release(requestBytes);
    }

    /** Rejects all further requests. */
    void stop() {
        stopping = true;
    }

    InFlightBudget nodeBudget() {
        return nodeBudget;
    }
}
