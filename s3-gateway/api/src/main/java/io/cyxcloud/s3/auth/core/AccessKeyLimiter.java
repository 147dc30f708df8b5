package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** Enforces the request rate and concurrency limits of each access key. Thread-safe. */
public final class AccessKeyLimiter {
    private final RequestRateLimiter rates;
    private final int openMax;
    private final ConcurrentMap<String, Integer> open = new ConcurrentHashMap<>();

    /**
     * Creates a limiter. Both limits apply per key, and 0 means unlimited.
     *
     * @param perSecondMax requests started per second
     * @param openMax concurrent requests, including those waiting for the client; over HTTP/1.1
     *     each is a connection
     */
    public AccessKeyLimiter(int perSecondMax, int openMax) {
        this.rates = new RequestRateLimiter(perSecondMax);
        this.openMax = openMax;
    }

    /**
     * Admits a request.
     *
     * @param nowNs from {@link System#nanoTime}
     * @return a callback to run exactly once when the request ends
     * @throws io.cyxcloud.s3.protocol.core.S3Exception SlowDown
     */
    public Runnable begin(String accessKey, long nowNs) {
        rates.admit(accessKey, nowNs);
        if (openMax == 0) {
            return () -> {};
        }
        if (open.merge(accessKey, 1, Integer::sum) > openMax) {
            end(accessKey);
            throw S3Error.SLOW_DOWN.failure();
        }
        return () -> end(accessKey);
    }

    private void end(String accessKey) {
        open.computeIfPresent(accessKey, (_, count) -> count == 1 ? null : count - 1);
    }
}
