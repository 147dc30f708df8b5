package io.cyxcloud.events.query;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.state.EntityRow;
import io.cyxcloud.events.state.MarkerRow;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.state.SettingRow;
import io.cyxcloud.events.state.UserRow;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DeletionId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link MetadataQuery}. A non-null {@code fencedBy} is the deletion attempt that fenced the bucket in this partition, and means that the bucket may no longer exist.
 */
public sealed interface MetadataAnswer {
    record BucketAnswer(@Nullable BucketRow row) implements MetadataAnswer {}

    /**
 * One page of buckets, sorted by name.
 * @param truncated whether more buckets match than this page holds
 * @param totalCount number of buckets of the owner, or of the cluster, regardless of prefix and page
 */
    record BucketsAnswer(List<BucketRow> rows, boolean truncated, long totalCount)
            implements MetadataAnswer {
        public BucketsAnswer {
            rows = List.copyOf(rows);
        }
    }

    record BucketOutcomeAnswer(BucketReply reply) implements MetadataAnswer {}

    record UsersAnswer(List<UserRow> users) implements MetadataAnswer {
        public UsersAnswer {
            users = List.copyOf(users);
        }
    }

    /**
 * The outcome of an identity command.
 */
    sealed interface OfIdentityOutcome extends MetadataAnswer {
        IdentityReply reply();
    }

    record IdentityOutcomeAnswer(IdentityReply.Closed reply) implements OfIdentityOutcome {}

    record EntityOutcomeAnswer(IdentityReply.EntityDone reply) implements OfIdentityOutcome {}

    record EntitiesAnswer(List<EntityRow> rows) implements MetadataAnswer {
        public EntitiesAnswer {
            rows = List.copyOf(rows);
        }
    }

    record SettingAnswer(@Nullable SettingRow row) implements MetadataAnswer {}

    /**
 * The result of an object lookup: an object version, a delete marker, or neither.
 * @param versioned whether the bucket is or was versioned
 * @param expiry when a lifecycle rule expires the current version; null if never, or if the query specified a version
 * @param erasedMs for a point-in-time read that finds nothing, the log time of the key's latest later erasure, Unix ms; otherwise 0
 * @param latestTags for a point-in-time read, the latest tags of the version found and the tags of the key's current object, where they differ from the row's; otherwise empty
 */
    record ObjectAnswer(
            @Nullable ObjectRow row,
            @Nullable DeletionId sealedBy,
            @Nullable MarkerRow marker,
            boolean versioned,
            @Nullable Expiry expiry,
            long erasedMs,
            List<Map<String, String>> latestTags)
            implements MetadataAnswer {
        public ObjectAnswer {
            latestTags = List.copyOf(latestTags);
        }

        /**
 * Creates the response to a read of the current state.
 */
        public ObjectAnswer(
                @Nullable ObjectRow row,
                @Nullable DeletionId sealedBy,
                @Nullable MarkerRow marker,
                boolean versioned,
                @Nullable Expiry expiry) {
            this(row, sealedBy, marker, versioned, expiry, 0, List.of());
        }
    }

    record VersionPageAnswer(VersionPage page, @Nullable DeletionId sealedBy)
            implements MetadataAnswer {}

    record ObjectPageAnswer(ObjectPage page, @Nullable DeletionId sealedBy)
            implements MetadataAnswer {}

    record PartsAnswer(@Nullable PartPage page, @Nullable DeletionId sealedBy)
            implements MetadataAnswer {}

    record UploadPageAnswer(UploadPage page, @Nullable DeletionId sealedBy)
            implements MetadataAnswer {}

    record ObjectOutcomeAnswer(ObjectReply reply) implements MetadataAnswer {}

    record ChunksAnswer(List<ChunkLocation> chunks) implements MetadataAnswer {
        public ChunksAnswer {
            chunks = List.copyOf(chunks);
        }
    }

    /**
 * One page of the shards that the metadata records for a node.
 * @param shards the shards, sorted by stream id (as unsigned bytes), chunk index and shard index
 * @param next first chunk of the next page; null on the last page
 */
    record HeldShardsAnswer(List<HeldShard> shards, @Nullable ChunkId next)
            implements MetadataAnswer {
        public HeldShardsAnswer {
            shards = List.copyOf(shards);
        }
    }

    record DigestAnswer(PartitionDigest digest) implements MetadataAnswer {}

    /**
 * The chunk counts of a partition, grouped by health.
 * @param ageMs time since counting started, in ms; each chunk was counted at some point since then
 */
    record ChunkCountsAnswer(List<ChunkCount> counts, long ageMs) implements MetadataAnswer {
        public ChunkCountsAnswer {
            counts = List.copyOf(counts);
        }
    }

    /**
 * The object counts of a partition, grouped by bucket.
 * @param ageMs time since counting started, in ms
 */
    record ObjectCountsAnswer(List<ObjectCount> counts, long ageMs) implements MetadataAnswer {
        public ObjectCountsAnswer {
            counts = List.copyOf(counts);
        }
    }

    /** The active alerts of a partition, at most one of each kind. */
    record AlertsAnswer(List<Alert> alerts) implements MetadataAnswer {
        public AlertsAnswer {
            alerts = List.copyOf(alerts);
        }
    }

    record StoredSizeAnswer(StoredSize size) implements MetadataAnswer {}

    record OwnersAnswer(List<OwnedPartition> owners) implements MetadataAnswer {
        public OwnersAnswer {
            owners = List.copyOf(owners);
        }
    }

    /**
 * The history that a partition retains.
 * @param logMs current log time of the partition, Unix ms
 * @param horizonMs how long superseded versions stay readable unless history is trimmed, in ms
 * @param fromMs earliest readable point in time, Unix ms
 */
    record HistoryAnswer(long logMs, long horizonMs, long fromMs) implements MetadataAnswer {}

    /**
 * The requested point in time is older than the retained history.
 * @param fromMs earliest readable point in time, Unix ms
 */
    record OutOfHistoryAnswer(long fromMs) implements MetadataAnswer {}

    /**
 * This instance does not currently serve the partition. The client should look up the owners again.
 */
    record NotOwnerAnswer(int partition) implements MetadataAnswer {}

    /**
 * The query could not be served in time.
 */
    record UnavailableAnswer(String detail) implements MetadataAnswer {}

    /**
 * The command was decided, but this instance no longer knows the outcome.
 */
    record OutcomeUnknownAnswer(String detail) implements MetadataAnswer {}

    /**
 * The query is invalid.
 */
    record RefusedAnswer(String detail) implements MetadataAnswer {}
}
