package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decider's reply to an object command. */
public sealed interface ObjectReply {
    /**
     * The reply to a successful CommitObject or CompleteUpload: this version is now current.
     *
     * @param checksums S3 checksums in Base64, by algorithm
     * @param name S3 version id; null if the bucket was never versioned
     * @param encryption the key that wraps the data keys; null for the cluster's default key
     * @param expiry when a lifecycle rule expires the version; null for never
     */
    record ObjectWritten(
            VersionId version,
            String etag,
            long sizeBytes,
            long modifiedMs,
            Map<String, String> checksums,
            @Nullable VersionName name,
            @Nullable Encryption encryption,
            @Nullable Expiry expiry)
            implements ObjectReply {
        public ObjectWritten {
            checksums = Map.copyOf(checksums);
        }

        /** Returns the reply that describes a version. */
        public static ObjectWritten of(ObjectVersion version, @Nullable VersionName name) {
            return new ObjectWritten(
                    version.id(),
                    version.etag(),
                    version.sizeBytes(),
                    version.modifiedMs(),
                    version.checksums(),
                    name,
                    version.attributes().encryption(),
                    null);
        }

        public ObjectWritten withExpiry(@Nullable Expiry newExpiry) {
            return new ObjectWritten(
                    version, etag, sizeBytes, modifiedMs, checksums, name, encryption, newExpiry);
        }
    }

    /**
     * The reply to any other object command that succeeded or had nothing to do.
     *
     * @param name the affected version or the new delete marker; null if the bucket was never
     *     versioned, unless the command specified a version
     * @param deleteMarker whether that version is a delete marker
     * @param expiry when a lifecycle rule aborts the newly started upload; null for never
     */
    record ObjectAccepted(@Nullable VersionName name, boolean deleteMarker, @Nullable Expiry expiry)
            implements ObjectReply {
        /** Creates a reply without a version. */
        public ObjectAccepted() {
            this(null, false);
        }

        /** Creates a reply about a version. */
        public ObjectAccepted(@Nullable VersionName name, boolean deleteMarker) {
            this(name, deleteMarker, null);
        }
    }

    /**
     * The bucket is now fenced in this partition.
     *
     * @param empty whether the bucket has no objects or uploads in this partition
     * @param inheritedCount its share of the objects that a fork inherits, which {@code empty}
     *     ignores. Only the sum over all partitions has a meaning
     */
    record PartitionFenced(boolean empty, long inheritedCount) implements ObjectReply {}

    /**
     * The object command was rejected and had no effect.
     *
     * @param logMs log time, Unix ms, if it is the reason for the rejection; otherwise 0
     */
    record ObjectRejected(Rejection reason, String detail, long logMs) implements ObjectReply {
        public ObjectRejected(Rejection reason, String detail) {
            this(reason, detail, 0);
        }
    }
}
