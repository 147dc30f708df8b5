package io.cyxcloud.s3.quota;

import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.query.MetadataQuery.FindStoredSize;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.cache.Remembered;
import io.cyxcloud.s3.cache.SingleFlightCache;

import java.util.List;

/**
 * Enforces bucket and owner storage quotas. Usage is reloaded after {@link Remembered#TIME}; until
 * then, writes through other gateways are not counted. Thread-safe.
 */
public final class QuotaEnforcer {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata metadata;
    private final Credentials credentials;
    private final Remembered<QuotaHeadroom> byBucket = new Remembered<>(BUCKETS_MAX);
    private final SingleFlightCache<QuotaHeadroom> byOwner =
            new SingleFlightCache<>(IdentityLimits.USERS_MAX, Remembered.TIME, System::nanoTime);

    public QuotaEnforcer(Metadata metadata, Credentials credentials) {
        this.metadata = metadata;
        this.credentials = credentials;
    }

    /**
     * Counts a write against the quotas of the bucket and its owner.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception QuotaExceeded
     */
    public void reserve(BucketRow bucket, StoredSize additional) {
        byBucket.of(bucket, () -> loadHeadroom(bucket)).reserve(additional);
        String owner = bucket.owner();
        Quota ownerQuota = credentials.quota(owner);
        if (ownerQuota.limitsStorage()) {
            byOwner.of(owner, () -> loadHeadroom(owner, ownerQuota)).reserve(additional);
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
