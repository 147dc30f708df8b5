package io.cyxcloud.events.bucket;

import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RequestOrigin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands of {@code cyx.bucket-commands}. Times are Unix ms from the sender's clock. */
public sealed interface BucketCommand {
    CommandId commandId();

    /** Returns the bucket name, which is the record key. */
    String name();

    /**
     * Creates a bucket under an unused name.
     *
     * @param objectLock whether the bucket is created with versioning and object lock enabled
     * @param ownerBucketsMax the command is rejected if the owner already has this many buckets; 0
     *     for no limit. It is part of the command so that a replay does not depend on configuration
     * @param settings the bucket appears with all of these, or not at all
     */
    record CreateBucket(
            CommandId commandId,
            String name,
            BucketId bucket,
            String owner,
            String location,
            long atMs,
            boolean objectLock,
            long ownerBucketsMax,
            List<InitialSetting> settings,
            RequestOrigin origin)
            implements BucketCommand {
        public CreateBucket {
            settings = List.copyOf(settings);
        }

        /** Creates the command without object lock, a bucket limit or an origin. */
        public CreateBucket(
                CommandId commandId,
                String name,
                BucketId bucket,
                String owner,
                String location,
                long atMs) {
            this(
                    commandId,
                    name,
                    bucket,
                    owner,
                    location,
                    atMs,
                    false,
                    0,
                    List.of(),
                    RequestOrigin.UNKNOWN);
        }
    }

    /** A command that changes the settings of a bucket that the sender has looked up. */
    sealed interface ForExistingBucket extends BucketCommand {
        /**
         * Returns the id of the target bucket, so that the command cannot affect a bucket
         * re-created under the same name.
         */
        BucketId bucket();

        RequestOrigin origin();
    }

    /** Starts a bucket deletion, or supersedes an earlier deletion attempt. */
    record BeginBucketDeletion(CommandId commandId, String name, DeletionId deletion, long atMs)
            implements BucketCommand {}

    /**
     * Completes a bucket deletion after it has fenced every object partition and found all of them
     * empty.
     *
     * @param historyFromMs the start of the history window; buckets that were deleted earlier are
     *     forgotten. It is part of the command so that a replay does not depend on configuration
     */
    record FinishBucketDeletion(
            CommandId commandId,
            String name,
            DeletionId deletion,
            long atMs,
            long historyFromMs,
            RequestOrigin origin)
            implements BucketCommand {}

    /**
     * Brings back a deleted bucket with its id and its settings, but without objects.
     *
     * @param deletion the deletion to undo, so that a late retry cannot undo the next one
     * @param ownerBucketsMax as for {@link CreateBucket}
     */
    record UndeleteBucket(
            CommandId commandId,
            String name,
            BucketId bucket,
            DeletionId deletion,
            long ownerBucketsMax,
            long atMs,
            RequestOrigin origin)
            implements BucketCommand {}

    /** Cancels a bucket deletion because a partition is not empty or the attempt was abandoned. */
    record CancelBucketDeletion(CommandId commandId, String name, DeletionId deletion, long atMs)
            implements BucketCommand {}

    /**
     * Sets or removes a bucket configuration document.
     *
     * @param document the new document; null to remove it
     * @param expectedLastCommand the command is rejected unless this was the last command to change
     *     the bucket; null for no condition
     * @param indexKeys keys under which the bucket is found while it has this document, such as the
     *     accounts that a policy names. Different settings must use different keys
     */
    record ConfigureBucket(
            CommandId commandId,
            String name,
            BucketSetting setting,
            @Nullable Bytes document,
            long atMs,
            BucketId bucket,
            @Nullable CommandId expectedLastCommand,
            List<String> indexKeys,
            RequestOrigin origin)
            implements ForExistingBucket {
        /** A policy of 20 KiB names fewer accounts. */
        public static final int INDEX_KEYS_MAX = 2_000;

        public static final int INDEX_KEY_CHARS_MAX = 64;

        public ConfigureBucket {
            indexKeys = List.copyOf(indexKeys);
        }

        /** Creates an unconditional command without an origin. */
        public ConfigureBucket(
                CommandId commandId,
                String name,
                BucketSetting setting,
                @Nullable Bytes document,
                long atMs,
                BucketId bucket) {
            this(
                    commandId,
                    name,
                    setting,
                    document,
                    atMs,
                    bucket,
                    null,
                    List.of(),
                    RequestOrigin.UNKNOWN);
        }
    }

    /**
     * Enables or suspends versioning. The change is in effect once every object partition has
     * applied it.
     */
    record SetBucketVersioning(
            CommandId commandId,
            String name,
            BucketVersioning versioning,
            long atMs,
            BucketId bucket,
            RequestOrigin origin)
            implements ForExistingBucket {}

    /** Permanently enables object lock and sets the default retention. Requires versioning. */
    record SetObjectLock(
            CommandId commandId,
            String name,
            @Nullable DefaultRetention defaultRetention,
            long atMs,
            BucketId bucket,
            RequestOrigin origin)
            implements ForExistingBucket {}

    /** Confirms that every object partition has applied this revision of the bucket rules. */
    record ConfirmBucketRules(
            CommandId commandId, String name, BucketId bucket, long revision, long atMs)
            implements BucketCommand {}

    /**
     * Creates, changes or removes a job, unless it has changed since the sender read it.
     *
     * @param expectedRevision the revision that the job must have; null if it must not exist
     * @param job the new row, whose revision is this command's id; null to remove it
     */
    record SaveJob(
            CommandId commandId,
            String name,
            String id,
            @Nullable CommandId expectedRevision,
            @Nullable JobRow job)
            implements BucketCommand {}
}
