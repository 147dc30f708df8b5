package io.cyxcloud.s3.cache;

import io.cyxcloud.events.memory.BoundedMaps;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A TTL cache for values that are slow to load, such as the size of thousands of buckets.
 * Concurrent callers share one load per key, and the TTL starts when the load ends, so a load that
 * takes longer than the TTL is still reused. A failure reaches all waiting callers and is not
 * cached. Thread-safe.
 */
public final class SingleFlightCache<T> {
    private record Loaded<T>(T value, long untilNs) {}

    private final Map<String, CompletableFuture<Loaded<T>>> loads; // guarded by itself
    private final long ttlNs;
    private final LongSupplier nowNs;

    /** Keeps at most {@code keysMax} values; the least recently used one is evicted first. */
    public SingleFlightCache(int keysMax, Duration ttl, LongSupplier nowNs) {
        this.loads = BoundedMaps.lru(keysMax);
        this.ttlNs = ttl.toNanos();
        this.nowNs = nowNs;
    }

    /** Returns the cached value. Blocks while this or another caller loads it. */
    public T of(String key, Supplier<T> load) {
        CompletableFuture<Loaded<T>> shared;
        boolean loading;
        synchronized (loads) {
            CompletableFuture<Loaded<T>> existing = loads.get(key);
            loading = existing == null || isExpired(existing);
            shared = existing == null || loading ? new CompletableFuture<>() : existing;
            loads.put(key, shared);
        }
        if (loading) {
            // runs on this thread, and completes the future whatever the load throws
            var _ =
                    shared.completeAsync(
                            () -> new Loaded<>(load.get(), nowNs.getAsLong() + ttlNs),
                            Runnable::run);
        }
        try {
            return shared.join().value();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private boolean isExpired(CompletableFuture<Loaded<T>> load) {
        return load.isDone()
                && (load.isCompletedExceptionally()
                        || load.join().untilNs() - nowNs.getAsLong() <= 0);
    }
}
