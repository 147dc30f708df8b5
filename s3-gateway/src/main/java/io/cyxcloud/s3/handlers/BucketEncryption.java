package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.placement.client.Metadata;
import io.cyxcloud.s3.core.AskedEncryption;
import io.cyxcloud.s3.core.BucketProtection;

/**
 * Caches each bucket's default encryption setting. Thread-safe.
 */
final class BucketEncryption {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata metadata;
    private final Remembered<AskedEncryption> known = new Remembered<>(BUCKETS_MAX);

    BucketEncryption(Metadata metadata) {
        this.metadata = metadata;
    }

    /**
 * Returns the bucket's setting, at most {@link Remembered#TIME} old.
 */
    AskedEncryption of(BucketRow bucket) {
        return known.of(
                bucket,
                () ->
                        metadata.setting(bucket.name(), BucketSetting.ENCRYPTION)
                                .map(row -> BucketProtection.byDefault(row.document().toArray()))
                                .orElse(new AskedEncryption.ByOwnKey()));
    }

    /**
 * Invalidates a bucket's entry after this gateway changed the setting.
 */
    void forget(String bucket) {
        known.forget(bucket);
    }
}
