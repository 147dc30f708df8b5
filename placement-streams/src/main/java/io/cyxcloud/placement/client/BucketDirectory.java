package io.cyxcloud.placement.client;

import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.query.MetadataAnswer.BucketAnswer;
import io.cyxcloud.events.query.MetadataQuery.FindBucket;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * Buckets by name, with a cache of those seen. A stale entry does no harm: a bucket that is gone is
 * sealed in every partition, and who finds a seal comes here for {@link #successor}. Thread-safe.
 */
final class BucketDirectory {
    static final int BUCKETS_CACHED_MAX = 10_000;

    private final Asker asker;
    private final boolean followsNames;
    private final Map<String, BucketRow> byName = bounded();
    private final Map<BucketId, BucketRow> byId = bounded();

    BucketDirectory(Asker asker) {
        this(asker, true);
    }

    private BucketDirectory(Asker asker, boolean followsNames) {
        this.asker = asker;
        this.followsNames = followsNames;
    }

    /** One where this bucket is known, and succeeded by itself or none. */
    static BucketDirectory only(Asker asker, BucketRow bucket) {
        BucketDirectory directory = new BucketDirectory(asker, false);
        directory.remember(bucket);
        return directory;
    }

    Optional<BucketRow> resolve(String name, Deadline deadline) {
        BucketRow cached = byName.get(name);
        if (cached == null) {
            return find(name, deadline);
        }
        byId.put(cached.bucket(), cached); // a bucket in use must stay in both caches
        return Optional.of(cached);
    }

    Optional<BucketRow> find(String name, Deadline deadline) {
        Optional<BucketRow> row =
                Optional.ofNullable(
                        asker.ask(new FindBucket(name), BucketAnswer.class, deadline).row());
        row.ifPresentOrElse(this::remember, () -> byName.remove(name));
        return row;
    }

    /**
     * The bucket that has the name now under which this one was known: itself, another, none.
     * Another owner's is none: whoever may use the one may not use the other.
     *
     * @throws MetadataUnavailableException if the bucket may have been evicted since the caller
     *     resolved it; a retry resolves it again
     */
    Optional<BucketRow> successor(BucketId bucket, Deadline deadline) {
        BucketRow known = byId.get(bucket);
        if (known == null && byId.size() >= BUCKETS_CACHED_MAX) {
            throw new MetadataUnavailableException(
                    "bucket " + bucket + " left the cache during the request; retry");
        }
        return known == null
                ? Optional.empty()
                : find(known.name(), deadline)
                        .filter(now -> followsNames || now.bucket().equals(bucket))
                        .filter(now -> now.owner().equals(known.owner()));
    }

    void remember(BucketRow row) {
        byName.put(row.name(), row);
        byId.put(row.bucket(), row);
    }

    void forget(String name) {
        byName.remove(name);
    }

    private static <K, V> Map<K, V> bounded() {
        return Collections.synchronizedMap(BoundedMaps.lru(BUCKETS_CACHED_MAX));
    }
}
