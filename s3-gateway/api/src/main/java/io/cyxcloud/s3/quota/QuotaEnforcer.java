package io.cyxcloud.s3.quota;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.github.benmanes.caffeine.cache.Ticker;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindStoredSize;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Enforces bucket and owner storage quotas. Usage is reloaded after {@link BucketCache#TTL}; until
 * then, writes through other gateways are not counted. Thread-safe.
 */
public final class QuotaEnforcer {
    private static final int BUCKETS_MAX = 10_000;

    /** By owner or bucket id. All enforcers of the process share them. */
    private static final LoadingCache<String, Lock> TURNS =
            Caffeine.newBuilder().weakValues().build(_ -> new ReentrantLock(true));

    private final Metadata metadata;
    private final Function<String, Quota> ownerQuotas;
    private final AsyncCache<BucketId, QuotaHeadroom> byBucket;
    private final AsyncCache<String, QuotaHeadroom> byOwner;

    public QuotaEnforcer(Metadata metadata, Credentials credentials) {
        this(metadata, credentials, Ticker.systemTicker());
    }

    QuotaEnforcer(Metadata metadata, Credentials credentials, Ticker ticker) {
        this(metadata, ticker, credentials::quota);
    }

    private QuotaEnforcer(Metadata metadata, Ticker ticker, Function<String, Quota> ownerQuotas) {
        this.byBucket = newCache(BUCKETS_MAX, ticker);
        this.byOwner = newCache(IdentityLimits.USERS_MAX, ticker);
        this.metadata = metadata;
        this.ownerQuotas = ownerQuotas;
    }

    private static <K> AsyncCache<K, QuotaHeadroom> newCache(int entriesMax, Ticker ticker) {
        return Caffeine.newBuilder()
                .maximumSize(entriesMax)
                .expireAfterWrite(BucketCache.TTL)
                .ticker(ticker)
                .executor(Runnable::run)
                .buildAsync();
    }

    /** Returns an enforcer for the buckets of one owner, who has this quota. */
    public static QuotaEnforcer ofOwner(Metadata metadata, Quota quota) {
        return new QuotaEnforcer(metadata, Ticker.systemTicker(), _ -> quota);
    }

    /**
     * Counts a write against the quotas of the bucket and its owner.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception QuotaExceeded
     */
    public void reserve(BucketRow bucket, StoredSize additional) {
        headrooms(bucket).forEach(headroom -> headroom.reserve(additional));
    }

    /**
     * Returns a function that is like {@link #reserve}, but returns why a write would exceed a
     * quota. It never reloads the usage, which would omit the batch's uncommitted writes.
     */
    public Function<StoredSize, Optional<String>> startBatch(BucketRow bucket) {
        List<QuotaHeadroom> headrooms = headrooms(bucket);
        return additional -> {
            try {
                headrooms.forEach(headroom -> headroom.reserve(additional));
                return Optional.empty();
            } catch (S3Exception e) {
                if (e.error() != S3Error.QUOTA_EXCEEDED) {
                    throw e;
                }
                return Optional.of(Objects.requireNonNull(e.getMessage()));
            }
        };
    }

    /**
     * Runs a fork or a batch of a restore on the current usage, and after all others in this
     * process that count against the same quota. Such work transfers no data, so any amount of it
     * could be in flight.
     */
    public <T> T inTurn(BucketRow bucket, Supplier<T> work) {
        return inTurn(bucket, QuotaDocument.read(metadata, bucket.name()), work);
    }

    private <T> T inTurn(BucketRow bucket, Quota quota, Supplier<T> work) {
        boolean ofOwner = ownerQuotas.apply(bucket.owner()).limitsStorage();
        if (!ofOwner && !quota.limitsStorage()) {
            return work.get();
        }
        Lock turn = TURNS.get(ofOwner ? bucket.owner() : bucket.bucket().toString());
        turn.lock();
        try {
            byBucket.synchronous().invalidate(bucket.bucket());
            byOwner.synchronous().invalidate(bucket.owner());
            return work.get();
        } finally {
            turn.unlock();
        }
    }

    /** Creates a fork in turn, or throws as {@link #reserve} does. It gets its source's owner. */
    public <T> T fork(
            BucketRow source, String name, Quota quota, StoredSize size, Supplier<T> create) {
        new QuotaHeadroom("The bucket " + name, quota, StoredSize.NONE).reserve(size);
        return inTurn(
                source,
                Quota.NONE,
                () -> {
                    ownerHeadroom(source.owner()).ifPresent(headroom -> headroom.reserve(size));
                    return create.get();
                });
    }

    private List<QuotaHeadroom> headrooms(BucketRow bucket) {
        QuotaHeadroom ofBucket = loadOnce(byBucket, bucket.bucket(), () -> loadHeadroom(bucket));
        return ownerHeadroom(bucket.owner())
                .map(ofOwner -> List.of(ofBucket, ofOwner))
                .orElseGet(() -> List.of(ofBucket));
    }

    private Optional<QuotaHeadroom> ownerHeadroom(String owner) {
        Quota quota = ownerQuotas.apply(owner);
        return quota.limitsStorage()
                ? Optional.of(loadOnce(byOwner, owner, () -> loadHeadroom(owner, quota)))
                : Optional.empty();
    }

    /**
     * Concurrent callers share one load and its failure, so they count each other's writes. The TTL
     * starts when the load ends, because an owner may have thousands of buckets.
     */
    private static <K> QuotaHeadroom loadOnce(
            AsyncCache<K, QuotaHeadroom> cache, K key, Supplier<QuotaHeadroom> load) {
        CompletableFuture<QuotaHeadroom> own = new CompletableFuture<>();
        CompletableFuture<QuotaHeadroom> shared = cache.asMap().putIfAbsent(key, own);
        if (shared == null) {
            // Loading inside the cache would hold a lock that other keys share.
            shared = own.completeAsync(load, Runnable::run);
        }
        try {
            return shared.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private QuotaHeadroom loadHeadroom(BucketRow bucket) {
        Quota quota = QuotaDocument.read(metadata, bucket.name());
        StoredSize stored =
                quota.equals(Quota.NONE)
                        ? StoredSize.NONE
                        : metadata.size(List.of(bucket.bucket()));
        return new QuotaHeadroom("The bucket " + bucket.name(), quota, stored);
    }

    private QuotaHeadroom loadHeadroom(String owner, Quota quota) {
        StoredSize stored =
                metadata.bucketPages(new FindBuckets("", "", owner, FindStoredSize.BUCKETS_MAX))
                        .map(page -> metadata.size(page.stream().map(BucketRow::bucket).toList()))
                        .reduce(StoredSize.NONE, StoredSize::plus);
        return new QuotaHeadroom("All buckets of the owner together", quota, stored);
    }
}
