package io.cyxcloud.placement.client;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketResponse;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.util.Optional;

/**
 * Resolves buckets by name and caches the results. Stale entries are harmless: a deleted bucket is
 * fenced in every partition, and a caller that hits the fence calls {@link #successor}.
 * Thread-safe.
 */
final class BucketDirectory {
    static final int BUCKETS_CACHED_MAX = 10_000;

    private final RetryingQueryClient client;
    private final boolean followsNames;
    private final Cache<String, BucketRow> byName = bounded();
    private final Cache<BucketId, BucketRow> byId = bounded();

    BucketDirectory(RetryingQueryClient client) {
        this(client, true);
    }

    private BucketDirectory(RetryingQueryClient client, boolean followsNames) {
        this.client = client;
        this.followsNames = followsNames;
    }

    /** Returns a directory that knows this bucket and never follows its name to another bucket. */
    static BucketDirectory pinnedTo(RetryingQueryClient client, BucketRow bucket) {
        BucketDirectory directory = new BucketDirectory(client, false);
        directory.cache(bucket);
        return directory;
    }

    Optional<BucketRow> resolve(String name, Deadline deadline) {
        BucketRow cached = byName.getIfPresent(name);
        if (cached == null) {
            return find(name, deadline);
        }
        byId.put(cached.bucket(), cached); // a bucket in use must stay in both caches
        return Optional.of(cached);
    }

    Optional<BucketRow> find(String name, Deadline deadline) {
        Optional<BucketRow> row =
                Optional.ofNullable(
                        client.query(new FindBucket(name), BucketResponse.class, deadline).row());
        row.ifPresentOrElse(this::cache, () -> byName.invalidate(name));
        return row;
    }

    /**
     * Returns the bucket that currently has this bucket's name, which may be the same bucket.
     * Returns empty if there is none or if it has a different owner, because access to one does not
     * imply access to the other.
     *
     * @throws MetadataUnavailableException if the bucket may have been evicted since the caller
     *     resolved it; a retry resolves it again
     */
    Optional<BucketRow> successor(BucketId bucket, Deadline deadline) {
        BucketRow known = byId.getIfPresent(bucket);
        if (known == null && byId.estimatedSize() >= BUCKETS_CACHED_MAX) {
            throw new MetadataUnavailableException(
                    "bucket " + bucket + " was evicted from the cache during the request; retry");
        }
        return known == null
                ? Optional.empty()
                : find(known.name(), deadline)
                        .filter(current -> followsNames || current.bucket().equals(bucket))
                        .filter(current -> current.owner().equals(known.owner()));
    }

    void cache(BucketRow row) {
        byName.put(row.name(), row);
        byId.put(row.bucket(), row);
    }

    void invalidate(String name) {
        byName.invalidate(name);
    }

    /** Evicts on the calling thread, so that a cache that has ever evicted is seen to be full. */
    private static <K> Cache<K, BucketRow> bounded() {
        return Caffeine.newBuilder()
                .maximumSize(BUCKETS_CACHED_MAX)
                .executor(Runnable::run)
                .build();
    }
}
