package io.cyxcloud.events.bucket;

import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RequestOrigin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events of {@code cyx.bucket-events}. */
public sealed interface BucketEvent {
    String name();

    record BucketCreated(
            CommandId commandId,
            String name,
            BucketId bucket,
            String owner,
            String location,
            long atMs,
            boolean objectLock,
            RequestOrigin origin)
            implements BucketEvent {}

    record BucketDeletionStarted(
            CommandId commandId, String name, BucketId bucket, DeletionId deletion, long atMs)
            implements BucketEvent {}

    record BucketDeletionCancelled(
            CommandId commandId, String name, BucketId bucket, DeletionId deletion, long atMs)
            implements BucketEvent {}

    record BucketDeleted(
            CommandId commandId,
            String name,
            BucketId bucket,
            DeletionId deletion,
            long atMs,
            RequestOrigin origin)
            implements BucketEvent {}

    /** A deleted bucket exists again. Its settings follow as events of the same command. */
    record BucketUndeleted(
            CommandId commandId,
            String name,
            BucketId bucket,
            String owner,
            String location,
            long createdMs,
            BucketRules rules,
            long accessChangedMs,
            long atMs,
            RequestOrigin origin)
            implements BucketEvent {}

    /**
     * A bucket configuration document was set or removed.
     *
     * @param document the new document; null if it was removed
     * @param indexKeys keys under which the bucket is found while it has this document
     */
    record BucketConfigured(
            CommandId commandId,
            String name,
            BucketId bucket,
            BucketSetting setting,
            @Nullable Bytes document,
            long atMs,
            List<String> indexKeys,
            RequestOrigin origin)
            implements BucketEvent {
        public BucketConfigured {
            indexKeys = List.copyOf(indexKeys);
        }
    }

    record BucketRulesChanged(
            CommandId commandId,
            String name,
            BucketId bucket,
            BucketRules rules,
            long atMs,
            RequestOrigin origin)
            implements BucketEvent {}

    /** Every object partition has applied this revision of the bucket rules. */
    record BucketRulesAnnounced(
            CommandId commandId, String name, BucketId bucket, long revision, long atMs)
            implements BucketEvent {}

    /**
     * A job was started, removed, or changed its state or its credentials. These events never
     * expire, so progress causes none.
     *
     * @param state null if the job was removed
     */
    record JobChanged(CommandId commandId, String name, String id, @Nullable JobState state)
            implements BucketEvent {}
}
