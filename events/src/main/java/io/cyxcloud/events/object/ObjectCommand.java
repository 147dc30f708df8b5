package io.cyxcloud.events.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Commands of {@code cyx.object-commands}. A command for a key goes to that key's partition. A
 * command for a bucket, such as fencing or a rules change, goes to every partition. Times are Unix
 * ms from the sender's clock.
 */
public sealed interface ObjectCommand {
    CommandId commandId();

    /** Commands about one bucket. */
    sealed interface ForBucket extends ObjectCommand {
        BucketId bucket();
    }

    /** Commands about one key. */
    sealed interface ForKey extends ForBucket {
        String key();

        /** Returns the cause of the command, which its events and notifications repeat. */
        RequestOrigin origin();

        /** Returns a copy with another origin. */
        default ForKey withOrigin(RequestOrigin origin) {
            return KeyCommands.copy(this, bucket(), origin);
        }

        /** Returns a copy that targets another bucket. */
        default ForKey withBucket(BucketId bucket) {
            return KeyCommands.copy(this, bucket, origin());
        }
    }

    /**
     * Writes an object version.
     *
     * @param restoredFromMs for a point-in-time restore, the log time of the version whose data is
     *     reused, Unix ms; 0 for new data
     * @param annotations annotations that a copy starts with, encrypted like the version. For a
     *     restore, those that the past version had, without inline bytes; the partition shares
     *     their texts
     * @param copyLease for the restore of a packed version, the lease of its lookup; otherwise null
     */
    record CommitObject(
            CommandId commandId,
            BucketId bucket,
            String key,
            ObjectVersion version,
            WriteCondition condition,
            WriteMethod method,
            long restoredFromMs,
            List<Annotation> annotations,
            RequestOrigin origin,
            @Nullable CopyLease copyLease)
            implements ForKey {
        public CommitObject {
            annotations = List.copyOf(annotations);
        }

        /** Returns a plain put: it has no annotations and no origin, and restores nothing. */
        public static CommitObject withoutAnnotations(
                CommandId commandId,
                BucketId bucket,
                String key,
                ObjectVersion version,
                WriteCondition condition) {
            return new CommitObject(
                    commandId,
                    bucket,
                    key,
                    version,
                    condition,
                    WriteMethod.PUT,
                    0,
                    List.of(),
                    RequestOrigin.UNKNOWN,
                    null);
        }

        public CommitObject withVersion(ObjectVersion other) {
            return new CommitObject(
                    commandId,
                    bucket,
                    key,
                    other,
                    condition,
                    method,
                    restoredFromMs,
                    annotations,
                    origin,
                    copyLease);
        }
    }

    /** Commands about one version of a key. */
    sealed interface ForVersion extends ForKey {
        /** Returns the target version; null for the current version. */
        @Nullable VersionName version();
    }

    /**
     * Deletes an object or a version. In a versioned bucket, a delete without a version creates a
     * delete marker whose id is the command id.
     *
     * @param condition precondition on the specified version, or on the current one
     * @param bypassGovernance whether to bypass a governance-mode retention
     * @param isRestore whether a restore or an undelete sends it, which must keep older versions
     */
    record DeleteObject(
            CommandId commandId,
            BucketId bucket,
            String key,
            WriteCondition condition,
            long atMs,
            @Nullable VersionName version,
            boolean bypassGovernance,
            boolean isRestore,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates an ordinary delete without an origin. */
        public DeleteObject(
                CommandId commandId,
                BucketId bucket,
                String key,
                WriteCondition condition,
                long atMs,
                @Nullable VersionName version,
                boolean bypassGovernance) {
            this(
                    commandId,
                    bucket,
                    key,
                    condition,
                    atMs,
                    version,
                    bypassGovernance,
                    false,
                    RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Purges data keys from both current state and history, so that not even a point-in-time read
     * can return the data.
     *
     * @param version the version to purge, existing or deleted; null for every version ever written
     *     under the key
     * @param requestedBy the requester, for auditing
     * @param bypassGovernance whether to bypass a governance-mode retention
     * @param deletedRelatives the deleted forks and sources in which the requester may purge the
     *     key
     */
    record PurgeObject(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            String requestedBy,
            boolean bypassGovernance,
            RequestOrigin origin,
            List<BucketId> deletedRelatives)
            implements ForVersion {
        public PurgeObject {
            deletedRelatives = List.copyOf(deletedRelatives);
        }
    }

    /**
     * Replaces the tags of a version.
     *
     * @param tags the new tags, at most 10; empty to remove all tags
     */
    record TagObject(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            Map<String, String> tags,
            long atMs,
            RequestOrigin origin)
            implements ForVersion {
        public static final int TAGS_MAX = 10;

        public TagObject {
            tags = Map.copyOf(tags);
        }

        /** Creates the command without an origin. */
        public TagObject(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                Map<String, String> tags,
                long atMs) {
            this(commandId, bucket, key, version, tags, atMs, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Adds an annotation to a version, or replaces the one with its name.
     *
     * @param expectedVersion id that the version must have
     * @param encryption the key that wraps the data key, which must be that of the version
     * @param bypassGovernance whether a replacement bypasses a governance-mode retention
     */
    record PutAnnotation(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            VersionId expectedVersion,
            Annotation annotation,
            @Nullable Encryption encryption,
            boolean bypassGovernance,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates the command without an origin. */
        public PutAnnotation(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                VersionId expectedVersion,
                Annotation annotation,
                @Nullable Encryption encryption,
                boolean bypassGovernance) {
            this(
                    commandId,
                    bucket,
                    key,
                    version,
                    expectedVersion,
                    annotation,
                    encryption,
                    bypassGovernance,
                    RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Deletes an annotation of a version, if it exists.
     *
     * @param expectedVersion id that the version must have
     * @param bypassGovernance whether to bypass a governance-mode retention
     */
    record DeleteAnnotation(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            VersionId expectedVersion,
            String name,
            boolean bypassGovernance,
            long atMs,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates the command without an origin. */
        public DeleteAnnotation(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                VersionId expectedVersion,
                String name,
                boolean bypassGovernance,
                long atMs) {
            this(
                    commandId,
                    bucket,
                    key,
                    version,
                    expectedVersion,
                    name,
                    bypassGovernance,
                    atMs,
                    RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Sets or removes the retention of a version.
     *
     * @param retention the new retention; null to remove it
     * @param bypassGovernance whether a governance-mode retention may be shortened
     */
    record SetObjectRetention(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            @Nullable Retention retention,
            boolean bypassGovernance,
            long atMs,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates the command without an origin. */
        public SetObjectRetention(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                @Nullable Retention retention,
                boolean bypassGovernance,
                long atMs) {
            this(
                    commandId,
                    bucket,
                    key,
                    version,
                    retention,
                    bypassGovernance,
                    atMs,
                    RequestOrigin.UNKNOWN);
        }
    }

    /** Sets or removes the legal hold on a version. */
    record SetObjectLegalHold(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            boolean legalHold,
            long atMs,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates the command without an origin. */
        public SetObjectLegalHold(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                boolean legalHold,
                long atMs) {
            this(commandId, bucket, key, version, legalHold, atMs, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Replaces the ACL of a version.
     *
     * @param expectedVersion id that the version must have, because the authorization does not
     *     extend to a version written later
     * @param acl the new ACL; null for access by the bucket owner only
     */
    record SetObjectAcl(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            VersionId expectedVersion,
            @Nullable Acl acl,
            long atMs,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates the command without an origin. */
        public SetObjectAcl(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                VersionId expectedVersion,
                @Nullable Acl acl,
                long atMs) {
            this(
                    commandId,
                    bucket,
                    key,
                    version,
                    expectedVersion,
                    acl,
                    atMs,
                    RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Replaces the location of a version's bytes if they are still at the expected location.
     * Nothing that a client can see changes, except the storage class in a lifecycle transition.
     * The sender vouches for the content.
     *
     * @param version the target version, which may exist only in the history
     * @param from the {@link ObjectBody#firstStream} of the body to replace
     * @param body the same content at its new location; never inline. A transition that moves no
     *     bytes repeats the current location
     * @param storageClass for a transition, the new storage class, which the partition's lifecycle
     *     rules must make due; null to keep the class
     */
    record RelocateData(
            CommandId commandId,
            BucketId bucket,
            String key,
            ExactVersion version,
            @Nullable StreamId from,
            ObjectBody body,
            @Nullable String storageClass,
            RequestOrigin origin)
            implements ForVersion {
        /** Returns this relocation as a transition to a storage class. */
        public RelocateData asTransitionTo(String target) {
            return new RelocateData(commandId, bucket, key, version, from, body, target, origin);
        }
    }

    /**
     * Replaces wrapped data keys of an existing version with the same data keys under a newer
     * key-encryption key. Nothing that a client can see changes. The sender vouches for the keys.
     *
     * @param keys the new keys; each replaces the one with its nonce prefix
     * @param encryption the key that the version must have; null for the cluster's default key
     */
    record RewrapKeys(
            CommandId commandId,
            BucketId bucket,
            String key,
            ExactVersion version,
            List<WrappedKey> keys,
            @Nullable Encryption encryption,
            RequestOrigin origin)
            implements ForVersion {
        public RewrapKeys {
            keys = List.copyOf(keys);
        }

        /** Creates the command without an origin. */
        public RewrapKeys(
                CommandId commandId,
                BucketId bucket,
                String key,
                ExactVersion version,
                List<WrappedKey> keys,
                @Nullable Encryption encryption) {
            this(commandId, bucket, key, version, keys, encryption, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Moves all data keys of a version under a named key. The sender vouches for the keys.
     *
     * @param expectedVersion id that the version must have
     * @param keys all data keys of the version and its annotations; each replaces the one with its
     *     nonce prefix
     */
    record UpdateEncryption(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            VersionId expectedVersion,
            KmsEncryption encryption,
            List<WrappedKey> keys,
            long atMs,
            RequestOrigin origin)
            implements ForVersion {
        public UpdateEncryption {
            keys = List.copyOf(keys);
        }

        /** Creates the command without an origin. */
        public UpdateEncryption(
                CommandId commandId,
                BucketId bucket,
                String key,
                @Nullable VersionName version,
                VersionId expectedVersion,
                KmsEncryption encryption,
                List<WrappedKey> keys,
                long atMs) {
            this(
                    commandId,
                    bucket,
                    key,
                    version,
                    expectedVersion,
                    encryption,
                    keys,
                    atMs,
                    RequestOrigin.UNKNOWN);
        }
    }

    record StartUpload(
            CommandId commandId,
            BucketId bucket,
            String key,
            UploadId upload,
            ObjectTemplate template,
            long atMs,
            RequestOrigin origin)
            implements ForKey {
        /** Creates the command without an origin. */
        public StartUpload(
                CommandId commandId,
                BucketId bucket,
                String key,
                UploadId upload,
                ObjectTemplate template,
                long atMs) {
            this(commandId, bucket, key, upload, template, atMs, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Adds a part to a multipart upload, or replaces the part with the same number.
     *
     * @param copied whether UploadPartCopy created the part
     */
    record CommitPart(
            CommandId commandId,
            BucketId bucket,
            String key,
            UploadId upload,
            UploadPart part,
            boolean copied,
            RequestOrigin origin)
            implements ForKey {
        /** Creates the command without an origin. */
        public CommitPart(
                CommandId commandId,
                BucketId bucket,
                String key,
                UploadId upload,
                UploadPart part,
                boolean copied) {
            this(commandId, bucket, key, upload, part, copied, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Completes a multipart upload by assembling its parts into an object.
     *
     * @param version id of the new version; {@link UploadId#version} is the one that clients know
     * @param checksum object checksum that the client expects, in Base64; null if unspecified
     * @param listedChecksums digest of the part checksums and the checksum type that the request
     *     states; a retry must have the same
     */
    record CompleteUpload(
            CommandId commandId,
            BucketId bucket,
            String key,
            UploadId upload,
            VersionId version,
            List<PartReference> parts,
            WriteCondition condition,
            long atMs,
            @Nullable String checksum,
            RequestOrigin origin,
            Bytes listedChecksums)
            implements ForKey {
        public CompleteUpload {
            parts = List.copyOf(parts);
        }
    }

    record AbortUpload(
            CommandId commandId,
            BucketId bucket,
            String key,
            UploadId upload,
            long atMs,
            RequestOrigin origin)
            implements ForKey {
        /** Creates the command without an origin. */
        public AbortUpload(
                CommandId commandId, BucketId bucket, String key, UploadId upload, long atMs) {
            this(commandId, bucket, key, upload, atMs, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Expires a version if the partition's lifecycle rules make it due at the current log time. The
     * partition checks this itself, so the sender may be wrong.
     *
     * @param version a noncurrent version; null for the current version
     */
    record ExpireVersion(
            CommandId commandId,
            BucketId bucket,
            String key,
            @Nullable VersionName version,
            RequestOrigin origin)
            implements ForVersion {
        /** Creates the command without an origin. */
        public ExpireVersion(
                CommandId commandId, BucketId bucket, String key, @Nullable VersionName version) {
            this(commandId, bucket, key, version, RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Aborts a multipart upload if the partition's lifecycle rules make it due at the current log
     * time.
     */
    record ExpireUpload(
            CommandId commandId, BucketId bucket, String key, UploadId upload, RequestOrigin origin)
            implements ForKey {}

    /**
     * Fences the bucket in this partition, so that new writes are rejected. The reply reports
     * whether the bucket is empty there.
     */
    record FenceBucket(CommandId commandId, BucketId bucket, DeletionId deletion)
            implements ForBucket {}

    /**
     * Delivers a bucket's rules to this partition. The highest revision wins.
     *
     * @param lifecycle lifecycle configuration; null for none
     */
    record ApplyBucketRules(
            CommandId commandId,
            BucketId bucket,
            BucketRules rules,
            @Nullable Lifecycle lifecycle,
            @Nullable BucketNotifications notifications)
            implements ForBucket {}

    /** Removes the fence if this deletion attempt set it. */
    record UnfenceBucket(CommandId commandId, BucketId bucket, DeletionId deletion)
            implements ForBucket {}

    /**
     * Discards all but the most recent history of the partition, so that the shards of objects
     * deleted or overwritten earlier are deleted immediately. Existing versions are not affected,
     * and history accumulates again afterwards.
     *
     * @param keepMs history to keep, in ms before the log time of this command; not negative
     * @param requestedBy the requester, for auditing
     */
    record TrimHistory(CommandId commandId, long keepMs, String requestedBy)
            implements ObjectCommand {
        public TrimHistory {
            if (keepMs < 0) {
                throw new IllegalArgumentException("keepMs " + keepMs + ": expected at least 0");
            }
        }
    }

    /**
     * Advances the log time of an idle partition through its broker timestamp. Has no other effect.
     */
    record IdleTick(CommandId commandId) implements ObjectCommand {}

    /**
     * Records the configuration of a metadata instance. The partition uses the longest periods that
     * any instance proposes.
     *
     * @param instance query endpoint of the sender
     * @param departed instances that have left, whose proposals are dropped
     */
    record ProposeSettings(
            CommandId commandId, String instance, FoldSettings settings, List<String> departed)
            implements ObjectCommand {
        public ProposeSettings {
            departed = List.copyOf(departed);
        }
    }

    /**
     * Confirms that the brokers' clock is correct although it is far from log time, which then
     * jumps to it. Has no effect unless the broker's timestamp on this command agrees with {@code
     * timeMs}.
     *
     * @param timeMs the sender's clock, Unix ms
     */
    record ConfirmTime(CommandId commandId, long timeMs) implements ObjectCommand {}

    /**
     * A step of the purge pass that completes purges. The partition drops expired history, and
     * emits {@code HistoryTrimmed} and its watermark. No readable history is lost.
     *
     * @param backedUpMs log time up to which the backup has all relocations, Unix ms; 0 if unknown
     * @param purgedOffset the purges up to this offset are complete; -1 for none
     * @param revoked the streams whose writers lose their leases
     */
    record AdvancePurge(
            CommandId commandId, long backedUpMs, long purgedOffset, List<StreamId> revoked)
            implements ObjectCommand {
        public AdvancePurge {
            revoked = List.copyOf(revoked);
        }

        public AdvancePurge(CommandId commandId, long backedUpMs, long purgedOffset) {
            this(commandId, backedUpMs, purgedOffset, List.of());
        }
    }

    /** Commands about a snapshot or fork of the bucket. */
    sealed interface ForClone extends ForBucket {
        BucketId id();
    }

    /**
     * Cuts the bucket in this partition, and pauses its writes until the other partitions have done
     * so.
     *
     * @param id the new snapshot or fork
     * @param name the name of the snapshot, or the bucket name of the fork
     * @param snapshot the snapshot whose cut is used instead, which needs no pause
     */
    record CreateClone(
            CommandId commandId,
            BucketId bucket,
            BucketId id,
            String name,
            @Nullable BucketId snapshot)
            implements ForClone {}

    /**
     * Advances a snapshot or fork of the bucket.
     *
     * @param id the snapshot or fork
     * @param step the change
     * @param lockedUntilMs the end of the lock, Unix ms; 0 unless the step is LOCK or CONFIRM
     */
    record ChangeClone(
            CommandId commandId, BucketId bucket, BucketId id, CloneStep step, long lockedUntilMs)
            implements ForClone {}

    /**
     * Commits a snapshot's object as a new version, which shares its data.
     *
     * @param snapshot a snapshot of the bucket
     * @param etag the ETag or revision tag of the current object; null if there must be none
     */
    record RestoreFromSnapshot(
            CommandId commandId,
            BucketId bucket,
            String key,
            BucketId snapshot,
            @Nullable String etag,
            RequestOrigin origin)
            implements ForKey {}

    /**
     * Precedes a write to a bucket that reads through to the source of its migration, so that the
     * write and its claim are decided together.
     *
     * @param write the id of the write's command
     * @param claims true for a client's write, which claims the key if it succeeds; false for the
     *     migration's, which is rejected if the key is claimed
     * @param epoch that of the migration's job
     */
    record AnnounceWrite(
            CommandId commandId,
            BucketId bucket,
            String key,
            CommandId write,
            boolean claims,
            long epoch,
            RequestOrigin origin)
            implements ForKey {}

    /**
     * Removes a batch of a bucket's claims in one partition, after its read-through was cancelled.
     *
     * @param epoch that of the cancelled job. No claim is removed once a write of a later epoch has
     *     made one
     */
    record ReleaseClaims(CommandId commandId, BucketId bucket, long epoch) implements ForBucket {}

    /**
     * Stores the outcome of an attempt to replicate a version. It stays pending if it has changed
     * since.
     *
     * @param version the version or delete marker
     * @param state the outcome, with the revision that was sent
     */
    record RecordReplication(
            CommandId commandId,
            BucketId bucket,
            String key,
            ExactVersion version,
            ReplicationState state,
            RequestOrigin origin)
            implements ForVersion {}

    /** Commands that raise the partition count. One that is repeated or out of turn is ignored. */
    sealed interface ForGrowth extends ObjectCommand {
        /** Returns the new partition count. */
        int targetCount();

        /** Identifies a copy. It rises with the log's generation, and when a journal ends. */
        long generation();
    }

    /** Takes a partition through one step of a growth. */
    record AdvanceGrowth(CommandId commandId, int targetCount, long generation, GrowthStep step)
            implements ForGrowth {}

    /**
     * Gives a new partition its share of one page of its parent's rows. It applies only if the
     * partition's cursor is between {@code after} and {@code upTo}, both inclusive.
     *
     * @param offsetBase that of the sealed parent if this is its last page; otherwise 0
     */
    record AdoptRows(
            CommandId commandId,
            int targetCount,
            long generation,
            Bytes after,
            Bytes upTo,
            List<MovedRow> rows,
            long offsetBase)
            implements ForGrowth {
        public AdoptRows {
            rows = List.copyOf(rows);
        }
    }
}
