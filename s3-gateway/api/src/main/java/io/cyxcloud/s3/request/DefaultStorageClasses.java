package io.cyxcloud.s3.request;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.cache.BucketCache;
import java.nio.charset.StandardCharsets;

/** Reads and caches each bucket's default storage class. Thread-safe. */
public final class DefaultStorageClasses {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata metadata;
    private final BucketCache<String> cache = new BucketCache<>(BUCKETS_MAX);

    public DefaultStorageClasses(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the name of a bucket's default class, bypassing the cache. */
    public static String read(Metadata metadata, String bucket) {
        return metadata.setting(bucket, BucketSetting.DEFAULT_STORAGE_CLASS)
                .map(row -> new String(row.document().toArray(), StandardCharsets.UTF_8))
                .orElse(StorageClass.STANDARD.name());
    }

    /** Returns the name of a bucket's default class, at most {@link BucketCache#TTL} old. */
    String of(BucketRow bucket) {
        return cache.get(bucket, () -> read(metadata, bucket.name()));
    }

    /** Invalidates a bucket's entry after this gateway changed the setting. */
    public void invalidate(String bucket) {
        cache.invalidate(bucket);
    }
}
