package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Admits requests against both the connection's and the node's budget. Thread-safe. */
final class AdmissionControl {
    /** An open upload holds no buffers, so a node can have more of them than requests. */
    private static final long UPLOADS_PER_REQUEST = 4;

    /** One connection may hold three quarters of the node's uploads. */
    private static final long CONNECTION_UPLOADS_PER_REQUEST = 3;

    private final InFlightBudget nodeBudget;
    private final AtomicInteger uploads = new AtomicInteger();
    private volatile boolean stopping;

    AdmissionControl(InFlightBudget nodeBudget) {
        this.nodeBudget = nodeBudget;
    }

    /**
     * Acquires capacity in both budgets and returns null, or acquires nothing and returns the
     * reason.
     *
     * @param continues whether the request continues an upload; rejecting it would lose the shard,
     *     so it may use twice the limits while new work is rejected
     */
    @Nullable ShardFailure tryAcquire(
            InFlightBudget connection, int requestBytes, boolean continues) {
        int factor = continues ? 2 : 1;
        if (stopping) {
            return ShardFailure.UNAVAILABLE;
        }
        if (!connection.tryAcquire(requestBytes, factor)) {
            return ShardFailure.BUSY;
        }
        if (!nodeBudget.tryAcquire(requestBytes, factor)) {
            connection.release(requestBytes);
            return ShardFailure.BUSY;
        }
        return null;
    }

    void release(InFlightBudget connection, int requestBytes) {
        connection.release(requestBytes);
        nodeBudget.release(requestBytes);
    }

    /** Counts a new upload, or returns false if its connection or the node has too many. */
    boolean tryOpenUpload(int connectionUploads) {
        if (connectionUploads >= CONNECTION_UPLOADS_PER_REQUEST * nodeBudget.requestsMax()) {
            return false;
        }
        if (uploads.incrementAndGet() > UPLOADS_PER_REQUEST * nodeBudget.requestsMax()) {
            closeUpload();
            return false;
        }
        return true;
    }

    void closeUpload() {
        uploads.decrementAndGet();
    }

    int uploadCount() {
        return uploads.get();
    }

    /** Rejects all further requests. */
    void stop() {
        stopping = true;
    }

    InFlightBudget nodeBudget() {
        return nodeBudget;
    }
}
