package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a version listing.
 *
 * @param latest whether this is the current version of its key
 * @param deleteMarker whether this is a delete marker, which has no size, ETag or storage class
 * @param etag ETag without quotes
 * @param owner owner id; null for the bucket owner
 * @param checksum checksum algorithm and type; null for none
 * @param fromUpload whether a multipart upload created the version
 * @param replication null unless its bucket is replicated, or it is a replica
 */
public record ListedVersion(
        String key,
        VersionId id,
        long sequence,
        boolean nullVersion,
        boolean latest,
        boolean deleteMarker,
        long sizeBytes,
        String etag,
        long modifiedMs,
        String storageClass,
        @Nullable String owner,
        @Nullable ListedChecksum checksum,
        boolean fromUpload,
        @Nullable ReplicationState replication) {
    /** Returns the S3 version id. */
    public VersionName name() {
        VersionName original = ReplicationState.orNone(replication).replicaOf();
        return original != null ? original : VersionName.of(sequence, id, nullVersion, fromUpload);
    }

    /**
     * Returns the position among the key's versions. A listing can resume there even if the version
     * has been deleted.
     */
    public VersionName position() {
        return new ExactVersion(sequence, id);
    }

    public ListedVersion withReplication(ReplicationState value) {
        return new ListedVersion(
                key,
                id,
                sequence,
                nullVersion,
                latest,
                deleteMarker,
                sizeBytes,
                etag,
                modifiedMs,
                storageClass,
                owner,
                checksum,
                fromUpload,
                value);
    }
}
