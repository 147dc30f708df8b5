package io.cyxcloud.placement.object;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.ObjectCount;
import io.cyxcloud.placement.runtime.CachedRowCounter;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Counts object rows per bucket, except the hidden buckets. Key order delivers the rows grouped by
 * bucket.
 */
final class ObjectRowCounter implements CachedRowCounter.Tally<List<ObjectCount>> {
    /**
     * The maximum number of buckets that are counted individually. Each takes 40 bytes in the
     * response.
     */
    static final int BUCKETS_MAX = 1_000;

    private final List<ObjectCount> finished = new ArrayList<>();
    private @Nullable BucketId bucket;
    private long objects;
    private long bytes;
    private long otherObjects;
    private long otherBytes;

    @Override
    public void add(Bytes key, byte[] row) {
        BucketId rowBucket = ObjectKeys.bucketOf(key);
        if (rowBucket.equals(SystemBucket.ID) || rowBucket.isRetained()) {
            return;
        }
        if (!rowBucket.equals(bucket)) {
            finishBucket();
            bucket = rowBucket;
        }
        objects++;
        bytes += VersionTables.OBJECT.decode(row).version().sizeBytes();
    }

    @Override
    public List<ObjectCount> counts() {
        finishBucket();
        bucket = null;
        List<ObjectCount> all = new ArrayList<>(finished);
        if (otherObjects > 0) {
            all.add(new ObjectCount(null, otherObjects, otherBytes));
        }
        return all;
    }

    private void finishBucket() {
        if (objects > 0 && finished.size() < BUCKETS_MAX) {
            finished.add(new ObjectCount(bucket, objects, bytes));
        } else {
            otherObjects += objects;
            otherBytes += bytes;
        }
        objects = 0;
        bytes = 0;
    }
}
