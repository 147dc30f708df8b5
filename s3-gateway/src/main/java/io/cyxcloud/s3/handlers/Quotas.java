package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.query.MetadataQuery.FindStoredSize;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.client.Metadata;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.core.Credentials;
import java.util.List;

/**
 * Enforces bucket and owner storage quotas. Usage is reloaded after {@link Remembered#TIME}; until then, writes through other gateways are not counted. Thread-safe.
 */
final class Quotas {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata metadata;
    private final Credentials credentials;
    private final Remembered<Room> ofBuckets = new Remembered<>(BUCKETS_MAX);
    private final SharedLoads<Room> ofOwners =
            new SharedLoads<>(IdentityLimits.USERS_MAX, Remembered.TIME, System::nanoTime);

    Quotas(Metadata metadata, Credentials credentials) {
        this.metadata = metadata;
        this.credentials = credentials;
    }

    /**
 * Counts a write against the quotas of the bucket and its owner.
 * @throws io.cyxcloud.s3.core.S3Exception QuotaExceeded
 */
    void take(BucketRow bucket, StoredSize more) {
        ofBuckets.of(bucket, () -> room(bucket)).take(more);
        String owner = bucket.owner();
        Quota together = credentials.quota(owner);
        if (together.limitsStorage()) {
            ofOwners.of(owner, () -> room(owner, together)).take(more);
        }
    }

    private Room room(BucketRow bucket) {
        Quota quota = QuotaDocument.read(metadata, bucket.name());
        StoredSize stored =
                quota.equals(Quota.NONE)
                        ? StoredSize.NONE
                        : metadata.size(List.of(bucket.bucket()));
        return new Room("The bucket " + bucket.name(), quota, stored);
    }

    private Room room(String owner, Quota quota) {
        StoredSize stored =
                metadata.bucketPages(new FindBuckets("", "", owner, FindStoredSize.BUCKETS_MAX))
                        .map(page -> metadata.size(page.stream().map(BucketRow::bucket).toList()))
                        .reduce(StoredSize.NONE, StoredSize::plus);
        return new Room("All buckets of the owner together", quota, stored);
    }
}
