package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.store.Rows;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;

/**
 * Stores what relates multipart uploads to the versions of their key: the sequence of each version
 * that an upload created, and the key's write counter while it has uploads.
 */
final class UploadIndexes {
    private final Rows rows;

    UploadIndexes(Rows rows) {
        this.rows = rows;
    }

    /**
     * Returns the sequence of the named version. For an upload without a version, the result is
     * higher than any version's.
     */
    long sequence(BucketId bucket, String key, ExactVersion name) {
        return name.isOfUpload()
                ? number(ObjectKeys.uploadedVersion(bucket, key, name.id()), name.sequence())
                : name.sequence();
    }

    /** See {@link ObjectState#writeCount}. */
    long writeCount(BucketId bucket, String key) {
        return number(ObjectKeys.writeCount(bucket, key), 0);
    }

    /** Writes the differences between two states. The upload's row must already be stored. */
    void store(ForKey command, ObjectState before, ObjectState after) {
        BucketId bucket = command.bucket();
        String key = command.key();
        Map<VersionId, Long> removed = uploadedVersions(before);
        uploadedVersions(after)
                .forEach((id, sequence) -> {
                    if (!sequence.equals(removed.remove(id))) {
                        put(ObjectKeys.uploadedVersion(bucket, key, id), sequence);
                    }
                });
        removed.keySet().forEach(id -> rows.drop(ObjectKeys.uploadedVersion(bucket, key, id)));
        boolean endsUpload = before.upload() != null && after.upload() == null;
        if (endsUpload && rows.isEmpty(ObjectKeys.uploadsOfKey(bucket, key))) {
            rows.drop(ObjectKeys.writeCount(bucket, key));
        } else if (after.writeCount() != before.writeCount()) {
            put(ObjectKeys.writeCount(bucket, key), after.writeCount());
        }
    }

    private static Map<VersionId, Long> uploadedVersions(ObjectState state) {
        Map<VersionId, Long> sequences = new LinkedHashMap<>();
        for (VersionRow version : state.versions()) {
            if (version.wasUploadedInParts()) {
                sequences.put(version.id(), version.sequence());
            }
            if (version.name() instanceof ExactVersion name && name.isOfUpload()) {
                sequences.put(name.id(), version.sequence()); // It differs for a replica.
            }
        }
        return sequences;
    }

    private long number(Bytes key, long ifAbsent) {
        byte[] value = rows.findBytes(key);
        return value == null ? ifAbsent : ByteBuffer.wrap(value).getLong();
    }

    private void put(Bytes key, long value) {
        rows.putBytes(key, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }
}
