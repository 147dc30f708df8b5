package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectEvent.UploadCompleted;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.UploadId;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Tracks the bytes stored in each bucket: all object versions, their annotations, the parts of
 * unfinished uploads and its shared size. That is what its quota counts. Not thread-safe.
 */
final class BucketStorageFold {
    private static final int KEY_BYTES = 25;

    /** Maps an object and sequence to the version's size. */
    private static final byte VERSION = 1;

    /** Maps an object to the sequence of its null version. */
    private static final byte NULL_SEQUENCE = 2;

    /** Maps an upload and part number to the part's size. */
    private static final byte PART = 3;

    /** Maps an upload to its highest part number. */
    private static final byte PART_NUMBER_MAX = 4;

    /** Maps an object and sequence to the size of the version's annotations. */
    private static final byte ANNOTATIONS = 5;

    /** Maps a bucket and a partition to its shared size. */
    private static final byte SHARED = 6;

    private final SizeStore sizes;
    private final UsageMeter<BucketId> meter;

    BucketStorageFold(SizeStore sizes, UsageMeter<BucketId> meter) {
        this.sizes = sizes;
        this.meter = meter;
    }

    void apply(ObjectEvent event, long atMs) {
        // A retained object counts through the shared size of the buckets that need it.
        if (event.bucket().equals(SystemBucket.ID) || event.bucket().isRetained()) {
            return;
        }
        switch (event) {
            case ObjectCommitted committed -> {
                BucketId bucket = committed.bucket();
                byte[] object = RecordKeys.ofObject(bucket, committed.key());
                if (committed.nullVersion()) {
                    replaceNull(bucket, object, committed.sequence(), atMs);
                }
                byte[] row = row(VERSION, object, committed.sequence());
                setSize(bucket, row, committed.version().sizeBytes(), atMs);
            }
            case DeleteMarkerCreated marker -> {
                if (marker.nullVersion()) {
                    byte[] object = RecordKeys.ofObject(marker.bucket(), marker.key());
                    replaceNull(marker.bucket(), object, marker.sequence(), atMs);
                }
            }
            case ObjectDeleted deleted -> {
                byte[] object = RecordKeys.ofObject(deleted.bucket(), deleted.key());
                remove(deleted.bucket(), object, deleted.sequence(), atMs);
                // The next version may reuse the sequence, and need not be the null version.
                byte[] known = row(NULL_SEQUENCE, object, 0);
                if (deleted.sequence() > 0 && sizes.get(known) == deleted.sequence()) {
                    sizes.put(known, 0);
                }
            }
            case PartCommitted(var bucket, _, var upload, var part, _) -> {
                byte[] max = row(PART_NUMBER_MAX, bytes(upload.value()), 0);
                sizes.put(max, Math.max(sizes.get(max), part.number()));
                setSize(
                        bucket,
                        row(PART, bytes(upload.value()), part.number()),
                        part.sizeBytes(),
                        atMs);
            }
            case AnnotationsChanged changed -> {
                byte[] object = RecordKeys.ofObject(changed.bucket(), changed.key());
                byte[] row = row(ANNOTATIONS, object, changed.sequence());
                setSize(changed.bucket(), row, changed.totalBytes(), atMs);
            }
            case UploadCompleted completed -> end(completed.bucket(), completed.upload(), atMs);
            case UploadAborted aborted -> end(aborted.bucket(), aborted.upload(), atMs);
            case SharedSizeChanged(var bucket, int partition, _, long sizeBytes) ->
                    setSize(bucket, row(SHARED, bytes(bucket.value()), partition), sizeBytes, atMs);
            default -> {} // Other events do not change the stored bytes.
        }
    }

    /**
     * Replaces an object's single null version. Its sequence is 0 in a bucket that was never
     * versioned.
     */
    private void replaceNull(BucketId bucket, byte[] object, long sequence, long atMs) {
        byte[] known = row(NULL_SEQUENCE, object, 0);
        long previous = sizes.get(known);
        remove(bucket, object, previous, atMs);
        if (sequence != previous) {
            sizes.put(known, sequence);
        }
    }

    private void remove(BucketId bucket, byte[] object, long sequence, long atMs) {
        setSize(bucket, row(VERSION, object, sequence), 0, atMs);
        setSize(bucket, row(ANNOTATIONS, object, sequence), 0, atMs);
    }

    private void end(BucketId bucket, UploadId upload, long atMs) {
        byte[] max = row(PART_NUMBER_MAX, bytes(upload.value()), 0);
        for (long number = sizes.get(max); number > 0; number--) {
            setSize(bucket, row(PART, bytes(upload.value()), number), 0, atMs);
        }
        sizes.put(max, 0);
    }

    private void setSize(BucketId bucket, byte[] row, long size, long atMs) {
        meter.addStored(bucket, atMs, sizes.replace(row, size));
    }

    private static byte[] bytes(UUID id) {
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    private static byte[] row(byte table, byte[] id, long number) {
        return ByteBuffer.allocate(KEY_BYTES).put(table).put(id).putLong(number).array();
    }
}
