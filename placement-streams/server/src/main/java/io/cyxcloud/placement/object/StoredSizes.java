package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.state.VersionRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.store.Rows;
import java.util.Collection;

/**
 * Maintains each bucket's stored size in one partition. The size is derivable from the version and
 * part rows, but there may be too many of those to count for every quota check. A bucket without a
 * row has no data in this partition.
 */
final class StoredSizes {
    private static final AvroCodec<StoredSize> SIZE = AvroCodec.strict(StoredSize.class);

    private final Rows rows;

    StoredSizes(Rows rows) {
        this.rows = rows;
    }

    StoredSize of(BucketId bucket) {
        StoredSize known = rows.find(SIZE, ObjectKeys.storedSize(bucket));
        return known == null ? StoredSize.NONE : known;
    }

    /** Adds a delta to a bucket's size. Call it before the rows change. */
    void add(BucketId bucket, StoredSize change) {
        if (!change.equals(StoredSize.NONE)) {
            rows.put(SIZE, ObjectKeys.storedSize(bucket), of(bucket).plus(change));
        }
    }

    static StoredSize ofVersions(Collection<? extends VersionRow> versions) {
        StoredSize sum = StoredSize.NONE;
        for (VersionRow version : versions) {
            if (version instanceof ObjectRow object) {
                sum = sum.plus(new StoredSize(1, object.version().sizeBytes()));
            }
        }
        return sum;
    }

    static StoredSize ofParts(Collection<UploadPart> parts) {
        long bytes = 0;
        for (UploadPart part : parts) {
            bytes += part.sizeBytes();
        }
        return new StoredSize(0, bytes);
    }
}
