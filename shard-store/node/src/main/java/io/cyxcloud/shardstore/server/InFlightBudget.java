package io.cyxcloud.shardstore.server;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the requests and payload bytes in flight. Lock-free: a request that exceeds a limit is
 * counted and then rolled back, so the counts may briefly be too high but never too low.
 */
final class InFlightBudget {
    private final int requestsMax;
    private final int bytesMax;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    InFlightBudget(int requestsMax, int bytesMax) {
        this.requestsMax = requestsMax;
        this.bytesMax = bytesMax;
    }

    /**
     * Acquires capacity for a request. Returns false, acquiring nothing, if a limit would be
     * exceeded.
     *
     * @param factor multiplies both limits
     */
    boolean tryAcquire(int requestBytes, long factor) {
        if (requests.incrementAndGet() > factor * requestsMax) {
            requests.decrementAndGet();
            return false;
        }
        long before = bytes.getAndAdd(requestBytes);
        if (before > 0 && before + requestBytes > factor * bytesMax) {
            release(requestBytes);
            return false;
        }
        return true;
    }

    void release(int requestBytes) {
        int requestsLeft = requests.decrementAndGet();
        long bytesLeft = bytes.addAndGet(-requestBytes);
        assert requestsLeft >= 0 && bytesLeft >= 0 : requestsLeft + " requests, " + bytesLeft;
    }

    int requestsMax() {
        return requestsMax;
    }

    int requestCount() {
        return requests.get();
    }

    long byteCount() {
        return bytes.get();
    }
}
