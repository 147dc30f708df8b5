package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.runtime.CachedRowCounter;
import io.cyxcloud.placement.store.Rows;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Maintains each bucket's stored size in one partition. The size is derivable from the version and
 * part rows, but there may be too many of those to count for every quota check.
 *
 * <p>Sizes stay when a growth moves rows, because that of a snapshot cannot be split. A partition
 * then has a signed share, and only the sum over all partitions has a meaning.
 */
final class StoredSizes {
    private static final int SIZE_BYTES = 2 * Long.BYTES;
    private static final int SHARED_OFFSET = 2 * SIZE_BYTES;
    private static final int INHERITED_OFFSET = 3 * SIZE_BYTES;
    private static final int ROW_BYTES = 4 * SIZE_BYTES;

    private final Rows rows;

    StoredSizes(Rows rows) {
        this.rows = rows;
    }

    /** Returns the size that counts against quotas. */
    StoredSize of(BucketId bucket) {
        return read(row(bucket));
    }

    /** Returns the size of the current objects and their annotations, which a clone starts with. */
    StoredSize current(BucketId bucket) {
        return read(row(bucket).position(SIZE_BYTES));
    }

    /** Adds deltas to a bucket's two sizes. Call it before the rows change. */
    void add(BucketId bucket, StoredSize change, StoredSize ofCurrent) {
        if (change.equals(StoredSize.NONE) && ofCurrent.equals(StoredSize.NONE)) {
            return;
        }
        ByteBuffer known = row(bucket);
        ByteBuffer next = ByteBuffer.allocate(ROW_BYTES);
        for (StoredSize size : List.of(read(known).plus(change), read(known).plus(ofCurrent))) {
            next.putLong(size.objectCount()).putLong(size.sizeBytes());
        }
        rows.putBytes(ObjectKeys.storedSize(bucket), next.put(known).array());
    }

    /**
     * Returns the part of the size that has no rows in the bucket; see {@link SharedSizeChanged}.
     */
    StoredSize shared(BucketId bucket) {
        return read(row(bucket).position(SHARED_OFFSET));
    }

    void putShared(BucketId bucket, StoredSize size) {
        put(bucket, SHARED_OFFSET, size);
    }

    /** Returns the part of the shared size that a fork inherits. */
    StoredSize inherited(BucketId fork) {
        return read(row(fork).position(INHERITED_OFFSET));
    }

    void addInherited(BucketId fork, StoredSize change) {
        add(fork, change, change);
        put(fork, INHERITED_OFFSET, inherited(fork).plus(change));
    }

    /** Returns true only if the bucket has no current object in this partition. */
    boolean isKnownEmpty(BucketId bucket) {
        return current(bucket).objectCount() == 0 && rows.findBytes(ObjectKeys.layout()) == null;
    }

    /** Drops the size of a dropped clone. A fork may have been undeleted, and still need it. */
    void dropUnused(BucketId clone) {
        if (clone.isSnapshot() || row(clone).equals(ByteBuffer.allocate(ROW_BYTES))) {
            rows.drop(ObjectKeys.storedSize(clone));
        }
    }

    private void put(BucketId bucket, int offset, StoredSize size) {
        ByteBuffer next = ByteBuffer.allocate(ROW_BYTES).put(row(bucket)).position(offset);
        next.putLong(size.objectCount()).putLong(size.sizeBytes());
        rows.putBytes(ObjectKeys.storedSize(bucket), next.array());
    }

    private ByteBuffer row(BucketId bucket) {
        byte[] row = rows.findBytes(ObjectKeys.storedSize(bucket));
        return ByteBuffer.wrap(row == null ? new byte[ROW_BYTES] : row);
    }

    private static StoredSize read(ByteBuffer row) {
        return new StoredSize(row.getLong(), row.getLong());
    }

    static StoredSize ofObject(@Nullable ObjectRow row) {
        return row == null ? StoredSize.NONE : new StoredSize(1, row.version().sizeBytes());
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

    /** Adds up the {@link #current} sizes of the buckets and forks. It reads no object's row. */
    static final class CurrentTotal implements CachedRowCounter.Tally<StoredSize> {
        private StoredSize total = StoredSize.NONE;

        @Override
        public void add(Bytes key, byte[] row) {
            BucketId bucket = ObjectKeys.bucketOf(key);
            if (!bucket.equals(SystemBucket.ID) && !bucket.isRetained() && !bucket.isSnapshot()) {
                total = total.plus(read(ByteBuffer.wrap(row).position(SIZE_BYTES)));
            }
        }

        @Override
        public StoredSize counts() {
            return total;
        }
    }
}
