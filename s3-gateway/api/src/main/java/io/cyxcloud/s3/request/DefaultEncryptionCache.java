package io.cyxcloud.s3.request;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.encryption.core.BucketEncryption;
import io.cyxcloud.s3.encryption.core.BucketProtection;

/** Caches each bucket's default encryption setting. Thread-safe. */
public final class DefaultEncryptionCache {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata metadata;
    private final BucketCache<BucketEncryption> cache = new BucketCache<>(BUCKETS_MAX);

    public DefaultEncryptionCache(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the bucket's setting, at most {@link BucketCache#TTL} old. */
    BucketEncryption of(BucketRow bucket) {
        return cache.get(
                bucket,
                () ->
                        metadata.setting(bucket.name(), BucketSetting.ENCRYPTION)
                                .map(row ->
                                        BucketProtection.storedEncryption(row.document().toArray()))
                                .orElse(BucketEncryption.NONE));
    }

    /** Invalidates a bucket's entry after this gateway changed the setting. */
    public void invalidate(String bucket) {
        cache.invalidate(bucket);
    }
}
