package io.cyxcloud.s3.core;

import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How many requests each access key may send in a second, all of them at once if it likes. Of a key
 * it is known by when its requests would be through at an even pace (the generic cell rate
 * algorithm). Thread-safe.
 */
public final class RequestRates {
    /** Those that sent nothing for longest are forgotten beyond it, and begin anew. */
    private static final int KEYS_MAX = 10_000;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final long paceNs;
    private final Map<String, Long> throughNs = // guarded by itself
            BoundedMaps.lru(KEYS_MAX);

    /**
     * @param perSecondMax of each key; 0 for as many as it likes
     */
    public RequestRates(int perSecondMax) {
        this.paceNs = perSecondMax == 0 ? 0 : SECOND_NS / perSecondMax;
    }

    /**
     * A key sends a request; one that is refused does not count.
     *
     * @param nowNs of {@link System#nanoTime}
     * @throws S3Exception SlowDown
     */
    public void admit(String accessKey, long nowNs) {
        if (paceNs == 0) {
            return;
        }
        synchronized (throughNs) {
            long before = throughNs.getOrDefault(accessKey, nowNs);
            long through = (before - nowNs > 0 ? before : nowNs) + paceNs;
            if (through - nowNs > SECOND_NS) {
                throw S3Error.SLOW_DOWN.failure();
            }
            throughNs.put(accessKey, through);
        }
    }
}
