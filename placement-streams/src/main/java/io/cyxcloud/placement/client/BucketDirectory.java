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
 * Resolves buckets by name and caches the results. Stale entries are harmless: a deleted bucket is fenced in every partition, and a caller that hits the fence calls {@link #successor}. Thread-safe.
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

    /**
 * Returns a directory that knows this bucket and never follows its name to another bucket.
 */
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
 * Returns the bucket that currently has this bucket's name, which may be the same bucket. Returns empty if there is none or if it has a different owner, because access to one does not imply access to the other.
 * @throws MetadataUnavailableException if the bucket may have been evicted since the caller resolved it; a retry resolves it again
 */
    Optional<BucketRow> successor(BucketId bucket, Deadline deadline) {
        BucketRow known = byId.get(bucket);
        if (known == null && byId.size() >= BUCKETS_CACHED_MAX) {
            throw new MetadataUnavailableException(
                    "bucket " + bucket + " was evicted from the cache during the request; retry");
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
