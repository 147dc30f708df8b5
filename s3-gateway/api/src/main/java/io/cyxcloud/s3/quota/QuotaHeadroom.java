package io.cyxcloud.s3.quota;

import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks usage against one quota: a snapshot of the stored size plus the writes admitted since.
 * Thread-safe.
 */
final class QuotaHeadroom {
    private final String subject;
    private final Quota quota;
    private StoredSize stored; // guarded by this

    QuotaHeadroom(String subject, Quota quota, StoredSize stored) {
        this.subject = subject;
        this.quota = quota;
        this.stored = stored;
    }

    /**
     * Adds a write to the usage.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception QuotaExceeded
     */
    synchronized void reserve(StoredSize additional) {
        StoredSize total = stored.plus(additional);
        if (isAbove(total.sizeBytes(), quota.sizeBytesMax())
                || isAbove(total.objectCount(), quota.objectCountMax())) {
            throw S3Error.QUOTA_EXCEEDED.failure(
                    "%s may hold %s. Current usage is %d bytes in %s, including the writes attempted in the last %d s, and this request would exceed the quota."
                            .formatted(
                                    subject,
                                    describeLimits(),
                                    stored.sizeBytes(),
                                    Plural.of(stored.objectCount(), "object"),
                                    BucketCache.TTL.toSeconds()));
        }
        stored = total;
    }

    private static boolean isAbove(long value, long max) {
        return max > 0 && value > max;
    }

    private String describeLimits() {
        List<String> limits = new ArrayList<>();
        if (quota.sizeBytesMax() > 0) {
            limits.add(quota.sizeBytesMax() + " bytes");
        }
        if (quota.objectCountMax() > 0) {
            limits.add(Plural.of(quota.objectCountMax(), "object"));
        }
        return String.join(" and ", limits);
    }
}
