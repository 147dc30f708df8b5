package io.cyxcloud.s3.quota;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.cyxcloud.events.identity.IdentityLimits;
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
import java.util.function.Function;

/**
 * Enforces bucket and owner storage quotas. Usage is reloaded after {@link BucketCache#TTL}; until
 * then, writes through other gateways are not counted. Thread-safe.
 */
public final class QuotaEnforcer {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata metadata;
    private final Function<String, Quota> ownerQuotas;
    private final BucketCache<QuotaHeadroom> byBucket = new BucketCache<>(BUCKETS_MAX);
    private final AsyncCache<String, QuotaHeadroom> byOwner;

    public QuotaEnforcer(Metadata metadata, Credentials credentials) {
        this(metadata, credentials, Ticker.systemTicker());
    }

    QuotaEnforcer(Metadata metadata, Credentials credentials, Ticker ticker) {
        this(metadata, ticker, credentials::quota);
    }

    private QuotaEnforcer(Metadata metadata, Ticker ticker, Function<String, Quota> ownerQuotas) {
        this.byOwner =
                Caffeine.newBuilder()
                        .maximumSize(IdentityLimits.USERS_MAX)
                        .expireAfterWrite(BucketCache.TTL)
                        .ticker(ticker)
                        .executor(Runnable::run)
                        .buildAsync();
        this.metadata = metadata;
        this.ownerQuotas = ownerQuotas;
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
        byBucket.get(bucket, () -> loadHeadroom(bucket)).reserve(additional);
        reserveForOwner(bucket.owner(), additional);
    }

    /** Like {@link #reserve}, but returns why the write would exceed a quota. */
    public Optional<String> tryReserve(BucketRow bucket, StoredSize additional) {
        try {
            reserve(bucket, additional);
            return Optional.empty();
        } catch (S3Exception e) {
            if (e.error() != S3Error.QUOTA_EXCEEDED) {
                throw e;
            }
            return Optional.of(Objects.requireNonNull(e.getMessage()));
        }
    }

    /** Like {@link #reserve}, for a new fork, which gets its source's owner and quota. */
    public void reserveForFork(BucketRow source, String name, StoredSize size) {
        Quota quota = QuotaDocument.read(metadata, source.name());
        new QuotaHeadroom("The bucket " + name, quota, StoredSize.NONE).reserve(size);
        reserveForOwner(source.owner(), size);
    }

    private void reserveForOwner(String owner, StoredSize additional) {
        Quota ownerQuota = ownerQuotas.apply(owner);
        if (ownerQuota.limitsStorage()) {
            ownerHeadroom(owner, ownerQuota).reserve(additional);
        }
    }

    /**
     * An owner may have thousands of buckets. Concurrent callers therefore share one load and its
     * failure, and the TTL starts when the load ends.
     */
    private QuotaHeadroom ownerHeadroom(String owner, Quota quota) {
        CompletableFuture<QuotaHeadroom> own = new CompletableFuture<>();
        CompletableFuture<QuotaHeadroom> shared = byOwner.asMap().putIfAbsent(owner, own);
        if (shared == null) {
            // Loading inside the cache would hold a lock that other owners share.
            shared = own.completeAsync(() -> loadHeadroom(owner, quota), Runnable::run);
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
