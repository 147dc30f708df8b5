package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.s3.core.S3Error;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks usage against one quota: a snapshot of the stored size plus the writes admitted since. Thread-safe.
 */
final class Room {
    private final String whose;
    private final Quota quota;
    private StoredSize stored; // guarded by this

    Room(String whose, Quota quota, StoredSize stored) {
        this.whose = whose;
        this.quota = quota;
        this.stored = stored;
    }

    /**
 * Adds a write to the usage.
 * @throws io.cyxcloud.s3.core.S3Exception QuotaExceeded
 */
    synchronized void take(StoredSize more) {
        StoredSize then = stored.plus(more);
        if (isAbove(then.sizeBytes(), quota.sizeBytesMax())
                || isAbove(then.objectCount(), quota.objectCountMax())) {
            throw S3Error.QUOTA_EXCEEDED.failure(
                    "%s may hold %s. Current usage is %d bytes in %d objects, and this request would exceed the quota.".formatted(whose, text(), stored.sizeBytes(), stored.objectCount()));
        }
        stored = then;
    }

    private static boolean isAbove(long value, long max) {
        return max > 0 && value > max;
    }

    private String text() {
        List<String> limits = new ArrayList<>();
        if (quota.sizeBytesMax() > 0) {
            limits.add(quota.sizeBytesMax() + " bytes");
        }
        if (quota.objectCountMax() > 0) {
            limits.add(quota.objectCountMax() + " objects");
        }
        return String.join(" and ", limits);
    }
}
