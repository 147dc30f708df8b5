package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the requests per second of each access key, with a burst of one second's worth. It uses
 * the generic cell rate algorithm, which stores one theoretical arrival time per key. Thread-safe.
 */
final class RequestRateLimiter {
    /** Beyond this many keys, the least recently used are evicted and start afresh. */
    private static final int KEYS_MAX = 10_000;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final long intervalNs;
    private final Map<String, Long> arrivalNsByKey = // guarded by itself
            BoundedMaps.lru(KEYS_MAX);

    /**
     * Creates a limiter.
     *
     * @param perSecondMax limit per key; 0 for no limit
     */
    RequestRateLimiter(int perSecondMax) {
        this.intervalNs = perSecondMax == 0 ? 0 : SECOND_NS / perSecondMax;
    }

    /**
     * Admits a request. Rejected requests do not count against the limit.
     *
     * @param nowNs from {@link System#nanoTime}
     * @throws io.cyxcloud.s3.protocol.core.S3Exception SlowDown
     */
    void admit(String accessKey, long nowNs) {
        if (intervalNs == 0) {
            return;
        }
        synchronized (arrivalNsByKey) {
            long previousNs = arrivalNsByKey.getOrDefault(accessKey, nowNs);
            long arrivalNs = (previousNs - nowNs > 0 ? previousNs : nowNs) + intervalNs;
            if (arrivalNs - nowNs > SECOND_NS) {
                throw S3Error.SLOW_DOWN.failure();
            }
            arrivalNsByKey.put(accessKey, arrivalNs);
        }
    }
}
