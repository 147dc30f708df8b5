package io.cyxcloud.s3.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import com.github.benmanes.caffeine.cache.Ticker;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.row.BucketRow;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches one value per bucket for {@link #TTL}, counted from the start of its load, so that a slow
 * load cannot extend the life of a revoked policy. Loads run on the caller's thread and hold no
 * lock. Thread-safe.
 */
public final class BucketCache<T> {
    /** The longest that a change made through another gateway can go unnoticed. */
    public static final Duration TTL = Duration.ofSeconds(2);

    private record Entry<T>(@Nullable BucketId bucket, T value, long loadStartNs) {}

    private final Ticker ticker;
    private final Cache<String, Entry<T>> byName;
    private final AtomicLong invalidationCount = new AtomicLong();

    public BucketCache(int bucketsMax) {
        this(bucketsMax, Ticker.systemTicker());
    }

    BucketCache(int bucketsMax, Ticker ticker) {
        this.ticker = ticker;
        Expiry<String, Entry<T>> expiry =
                Expiry.writing((_, entry) -> TTL.minusNanos(ticker.read() - entry.loadStartNs()));
        this.byName =
                Caffeine.newBuilder()
                        .maximumSize(bucketsMax)
                        .expireAfter(expiry)
                        .ticker(ticker)
                        .executor(Runnable::run)
                        .build();
    }

    /** Returns a bucket's value. A re-created bucket never gets the value of its predecessor. */
    public T get(BucketRow bucket, Supplier<T> load) {
        return get(bucket.name(), bucket.bucket(), load);
    }

    /** Returns the value for a bucket name, which need not exist. */
    public T get(String name, Supplier<T> load) {
        return get(name, null, load);
    }

    private T get(String name, @Nullable BucketId bucket, Supplier<T> load) {
        Entry<T> cached = byName.getIfPresent(name);
        if (cached != null && Objects.equals(cached.bucket(), bucket)) {
            return cached.value();
        }
        long startNs = ticker.read();
        long invalidations = invalidationCount.get();
        T value = load.get();
        // A load that overlapped an invalidation may have read the old value.
        byName.asMap()
                .compute(
                        name,
                        (_, other) ->
                                invalidationCount.get() == invalidations
                                        ? new Entry<>(bucket, value, startNs)
                                        : other);
        return value;
    }

    /** Discards a bucket's value after this gateway changed it. */
    public void invalidate(String name) {
        invalidationCount.incrementAndGet();
        byName.invalidate(name);
    }
}
