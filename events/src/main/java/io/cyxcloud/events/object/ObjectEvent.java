package io.cyxcloud.events.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Events of {@code cyx.object-events}. The state of an object partition is the fold of these
 * events.
 */
public sealed interface ObjectEvent {
    BucketId bucket();

    /** Events about one key. Deciders create them without an origin, and no fold reads it. */
    sealed interface OfKey extends ObjectEvent {
        String key();

        /** Returns the origin of the command that caused the event. */
        RequestOrigin origin();
    }

    /**
     * A new version became current. A null version permanently replaces the key's previous null
     * version. Any other current version becomes noncurrent.
     *
     * @param fromUpload the multipart upload that created the version; null if none
     * @param sequence orders the versions of a key, higher is newer; 0 if the bucket was never
     *     versioned
     * @param nullVersion whether this is S3's null version
     */
    record ObjectCommitted(
            CommandId commandId,
            BucketId bucket,
            String key,
            ObjectVersion version,
            @Nullable UploadId fromUpload,
            long sequence,
            boolean nullVersion,
            RequestOrigin origin)
            implements OfKey {
        /** Returns the S3 version id. */
        public VersionName name() {
            return VersionName.of(sequence, version.id(), nullVersion, fromUpload != null);
        }
    }

    /**
     * A delete marker became the current version. As a null version, it permanently replaces the
     * key's previous null version.
     */
    record DeleteMarkerCreated(
            CommandId commandId,
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            boolean nullVersion,
            long atMs,
            RequestOrigin origin)
            implements OfKey {}

    /**
     * An object version or a delete marker was permanently deleted. The newest remaining version is
     * current.
     */
    record ObjectDeleted(
            BucketId bucket,
            String key,
            VersionId version,
            long atMs,
            long sequence,
            RequestOrigin origin)
            implements OfKey {}

    /**
     * The data keys of these versions were purged from all metadata, including history. Versions
     * that still existed are deleted by separate events. The ids include those of purged
     * annotations.
     *
     * @param requestedBy the requester, for auditing
     * @param atMs log time of the command, Unix ms
     */
    record ObjectPurged(
            BucketId bucket,
            String key,
            List<VersionId> versions,
            String requestedBy,
            long atMs,
            RequestOrigin origin)
            implements OfKey {
        public ObjectPurged {
            versions = List.copyOf(versions);
        }
    }

    record ObjectTagged(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            Map<String, String> tags,
            long atMs,
            RequestOrigin origin)
            implements OfKey {
        public ObjectTagged {
            tags = Map.copyOf(tags);
        }
    }

    /**
     * Annotations of a version were written or deleted. Those of a deleted version end with it,
     * without this event.
     *
     * @param encryption the key that wraps the data keys of the written annotations; null for the
     *     cluster's default key
     * @param removed ids of the deleted and replaced annotations
     * @param totalBytes size of all of the version's annotations afterwards
     */
    record AnnotationsChanged(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            List<Annotation> written,
            @Nullable Encryption encryption,
            List<VersionId> removed,
            long totalBytes,
            RequestOrigin origin)
            implements OfKey {
        public AnnotationsChanged {
            written = List.copyOf(written);
            removed = List.copyOf(removed);
        }

        /** Returns this event as it is logged. */
        public AnnotationsChanged withoutInlineBytes() {
            return new AnnotationsChanged(
                    bucket,
                    key,
                    version,
                    sequence,
                    written.stream().map(Annotation::withoutInlineBytes).toList(),
                    encryption,
                    removed,
                    totalBytes,
                    origin);
        }
    }

    record ObjectRetentionSet(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            @Nullable Retention retention,
            long atMs,
            RequestOrigin origin)
            implements OfKey {}

    record ObjectLegalHoldSet(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            boolean legalHold,
            long atMs,
            RequestOrigin origin)
            implements OfKey {}

    /**
     * The ACL of a version was replaced.
     *
     * @param acl the new ACL; null for access by the bucket owner only
     */
    record ObjectAclSet(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            @Nullable Acl acl,
            long atMs,
            RequestOrigin origin)
            implements OfKey {}

    /**
     * A version's bytes moved to another location. Nothing that a client can see has changed.
     *
     * @param removed whether the version exists only in the history; its sequence may then belong
     *     to another version by now
     */
    record DataRelocated(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            boolean removed,
            ObjectBody body,
            RequestOrigin origin)
            implements OfKey {}

    /**
     * A lifecycle rule changed the storage class of a version. If its bytes moved, a {@link
     * DataRelocated} precedes this event.
     */
    record ObjectTransitioned(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            String storageClass,
            RequestOrigin origin)
            implements OfKey {}

    /**
     * Data keys of a version are wrapped by a newer key-encryption key. Nothing that a client can
     * see has changed.
     *
     * @param keys the new keys; each replaces the one with its nonce prefix
     */
    record KeysRewrapped(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            List<WrappedKey> keys,
            RequestOrigin origin)
            implements OfKey {
        public KeysRewrapped {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Another named key wraps all data keys of a version.
     *
     * @param keys the new keys; each replaces the one with its nonce prefix
     */
    record EncryptionUpdated(
            BucketId bucket,
            String key,
            VersionId version,
            long sequence,
            KmsEncryption encryption,
            List<WrappedKey> keys,
            RequestOrigin origin)
            implements OfKey {
        public EncryptionUpdated {
            keys = List.copyOf(keys);
        }
    }

    record UploadStarted(
            CommandId commandId,
            BucketId bucket,
            String key,
            UploadId upload,
            ObjectTemplate template,
            long atMs,
            RequestOrigin origin)
            implements OfKey {}

    record PartCommitted(
            BucketId bucket, String key, UploadId upload, UploadPart part, RequestOrigin origin)
            implements OfKey {}

    /**
     * A multipart upload completed, and its parts now belong to the given version.
     *
     * @param completion digest of the listed parts, their checksums and the condition; a retry must
     *     have the same
     */
    record UploadCompleted(
            BucketId bucket,
            String key,
            UploadId upload,
            VersionId version,
            long atMs,
            RequestOrigin origin,
            Bytes completion)
            implements OfKey {}

    record UploadAborted(
            BucketId bucket, String key, UploadId upload, long atMs, RequestOrigin origin)
            implements OfKey {}

    record BucketFenced(BucketId bucket, DeletionId deletion, boolean empty)
            implements ObjectEvent {}

    record BucketUnfenced(BucketId bucket, DeletionId deletion) implements ObjectEvent {}

    /**
     * This partition applied new rules for the bucket.
     *
     * @param lifecycle lifecycle configuration; null for none
     * @param notifications notification configuration; null for none
     */
    record BucketRulesApplied(
            BucketId bucket,
            BucketRules rules,
            @Nullable Lifecycle lifecycle,
            @Nullable BucketNotifications notifications)
            implements ObjectEvent {}

    /**
     * A snapshot or fork of the bucket was created, confirmed, locked or dropped in this partition.
     *
     * @param after its new state
     */
    record CloneChanged(BucketId bucket, Clone after) implements ObjectEvent {}

    /**
     * What counts for a bucket besides its own versions changed in this partition: the objects that
     * it inherits as a fork, and the deleted versions that its snapshots keep.
     *
     * @param objectCount the new number of inherited objects
     * @param sizeBytes the new size of the inherited objects and the kept versions
     */
    record SharedSizeChanged(BucketId bucket, int partition, long objectCount, long sizeBytes)
            implements ObjectEvent {}

    /**
     * A key no longer follows the source of its bucket's migration.
     *
     * @param baseline see {@link io.cyxcloud.events.checksum.ClaimBaseline}
     */
    record KeyClaimed(BucketId bucket, String key, String baseline, RequestOrigin origin)
            implements OfKey {}

    /**
     * A version was replicated, could not be replicated, or is a replica.
     *
     * @param version the version or delete marker
     * @param state its new state
     */
    record ReplicationRecorded(
            BucketId bucket,
            String key,
            ExactVersion version,
            ReplicationState state,
            RequestOrigin origin)
            implements OfKey {}
}
