package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of an object version. The store keeps inline content separately so that listings
 * do not read it.
 *
 * @param lastCommand id of the command that wrote this row, used to recognize retries
 * @param fromUpload the multipart upload that created the version; null if none
 * @param sequence orders the versions of a key, higher is newer; 0 if the bucket was never
 *     versioned
 * @param nullVersion whether this is S3's null version
 * @param sinceMs for a current version, the log time of the command that last changed the row, Unix
 *     ms; 0 until the row is stored
 * @param replication null unless it has changed, is a replica, or its bucket is replicated
 * @param completion digest of the request that completed the upload, used to recognize a client's
 *     retry; null if none
 */
public record ObjectRow(
        ObjectVersion version,
        CommandId lastCommand,
        @Nullable UploadId fromUpload,
        long sequence,
        boolean nullVersion,
        long sinceMs,
        @Nullable ReplicationState replication,
        @Nullable Bytes completion)
        implements VersionRow {
    @Override
    public VersionId id() {
        return version.id();
    }

    @Override
    public long modifiedMs() {
        return version.modifiedMs();
    }

    /** Returns whether this is no version, but the {@link AnnotationRow#text} of an annotation. */
    public boolean isAnnotation() {
        return sequence == Annotation.SEQUENCE;
    }

    /**
     * Returns an entity tag that also changes with the tags, locks, ACL, key and annotations. No
     * ETag has its form.
     */
    public String revisionTag() {
        return id().value() + ":" + ReplicationState.orNone(replication).revision();
    }

    public ObjectRow withVersion(ObjectVersion newVersion) {
        return new ObjectRow(
                newVersion,
                lastCommand,
                fromUpload,
                sequence,
                nullVersion,
                sinceMs,
                replication,
                completion);
    }

    public ObjectRow withBody(ObjectBody body) {
        return withVersion(version.withBody(body));
    }

    public ObjectRow withSince(long nowMs) {
        return new ObjectRow(
                version,
                lastCommand,
                fromUpload,
                sequence,
                nullVersion,
                nowMs,
                replication,
                completion);
    }

    @Override
    public ObjectRow withReplication(ReplicationState value) {
        return new ObjectRow(
                version,
                lastCommand,
                fromUpload,
                sequence,
                nullVersion,
                sinceMs,
                value,
                completion);
    }

    public ObjectRow withCompletion(Bytes value) {
        return new ObjectRow(
                version,
                lastCommand,
                fromUpload,
                sequence,
                nullVersion,
                sinceMs,
                replication,
                value);
    }
}
