package io.cyxcloud.s3.cache;

import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;

import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/** What was read of buckets, for a moment: no request pays a look-up of its own. Thread-safe. */
public final class Remembered<T> {
    /** So long a change through another gateway may go unnoticed. */
    public static final Duration TIME = Duration.ofSeconds(2);

    private record Known<T>(BucketId identity, T value, long untilNs) {}

    private final Map<String, Known<T>> known; // guarded by itself

    /**
     * Remembers nothing yet.
     *
     * @param bucketsMax those used longest ago are forgotten beyond it
     */
    public Remembered(int bucketsMax) {
        this.known = BoundedMaps.lru(bucketsMax);
    }

    /** What holds for a bucket now, or held within the last {@link #TIME}. */
    public T of(BucketRow bucket, Supplier<T> read) {
        String name = bucket.name();
        BucketId identity = bucket.bucket();
        long nowNs = System.nanoTime(); // before it is read: a change after that is noticed in time
        synchronized (known) {
            Known<T> before = known.get(name);
            if (before != null && before.identity.equals(identity) && before.untilNs - nowNs > 0) {
                return before.value;
            }
        }
        T value = read.get();
        synchronized (known) {
            known.put(name, new Known<>(identity, value, nowNs + TIME.toNanos()));
        }
        return value;
    }

    /** The bucket was changed by this gateway. */
    public void forget(String bucket) {
        synchronized (known) {
            known.remove(bucket);
        }
    }
}
