package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.object.MovedRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.PurgeRow;
import io.cyxcloud.placement.api.row.SettingRow;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link MetadataQuery}. A non-null {@code fencedBy} is the deletion attempt that
 * fenced the bucket in this partition, and means that the bucket may no longer exist.
 */
public sealed interface MetadataResponse {
    record BucketResponse(@Nullable BucketRow row) implements MetadataResponse {}

    /**
     * One page of buckets, sorted by name.
     *
     * @param truncated whether more buckets match than this page holds
     * @param totalCount number of buckets of the owner, or of the cluster, regardless of prefix and
     *     page
     */
    record BucketsResponse(List<BucketRow> rows, boolean truncated, long totalCount)
            implements MetadataResponse {
        public BucketsResponse {
            rows = List.copyOf(rows);
        }
    }

    record BucketOutcomeResponse(BucketReply reply) implements MetadataResponse {}

    record UsersResponse(List<UserRow> users) implements MetadataResponse {
        public UsersResponse {
            users = List.copyOf(users);
        }
    }

    /** The outcome of an identity command. */
    record IdentityOutcomeResponse(IdentityReply reply) implements MetadataResponse {}

    record EntitiesResponse(List<EntityRow> rows) implements MetadataResponse {
        public EntitiesResponse {
            rows = List.copyOf(rows);
        }
    }

    record SettingResponse(@Nullable SettingRow row) implements MetadataResponse {}

    /** A page of deleted buckets. The cursor is empty on the last. */
    record DeletedBucketsResponse(List<DeletedBucket> rows, Bytes next)
            implements MetadataResponse {}

    record DeletedVersionResponse(@Nullable DeletedVersion version) implements MetadataResponse {}

    /** The log time of the first deletion of every ten seconds that had one, in Unix ms. */
    record DeletionTimesResponse(List<Long> timesMs) implements MetadataResponse {}

    /** One page of jobs, sorted by id. It may end early, at about 1 MiB. */
    record JobsResponse(List<JobRow> rows, boolean truncated) implements MetadataResponse {}

    /**
     * The result of an object lookup: an object version, a delete marker, or neither.
     *
     * @param versioned whether the bucket is or was versioned
     * @param expiry when a lifecycle rule expires the current version; null if never, or if the
     *     query specified a version
     * @param purgedMs for a point-in-time read that finds nothing, the log time of the key's latest
     *     later purge, Unix ms; otherwise 0
     * @param latestTags for a point-in-time read, the latest tags of the version found and the tags
     *     of the key's current object, where they differ from the row's; otherwise empty
     * @param copyLease when a copy can share the streams of the version, or for an as-of read, when
     *     a restore can share its pack entry; null if it has none
     */
    record ObjectResponse(
            @Nullable ObjectRow row,
            @Nullable DeletionId fencedBy,
            @Nullable MarkerRow marker,
            boolean versioned,
            @Nullable Expiry expiry,
            long purgedMs,
            List<Map<String, String>> latestTags,
            @Nullable CopyLease copyLease)
            implements MetadataResponse {
        public ObjectResponse {
            latestTags = List.copyOf(latestTags);
        }
    }

    /**
     * Annotations of a version, in no particular order.
     *
     * @param exists whether the version exists
     */
    record AnnotationsResponse(
            boolean exists, List<AnnotationRow> rows, @Nullable DeletionId fencedBy)
            implements MetadataResponse {
        public AnnotationsResponse {
            rows = List.copyOf(rows);
        }
    }

    record VersionPageResponse(VersionPage page, @Nullable DeletionId fencedBy, int partitionCount)
            implements MetadataResponse {}

    record ObjectPageResponse(ObjectPage page, @Nullable DeletionId fencedBy, int partitionCount)
            implements MetadataResponse {}

    record PartsResponse(@Nullable PartPage page, @Nullable DeletionId fencedBy)
            implements MetadataResponse {}

    record UploadPageResponse(UploadPage page, @Nullable DeletionId fencedBy)
            implements MetadataResponse {}

    record ObjectOutcomeResponse(ObjectReply reply) implements MetadataResponse {}

    /** The replies in the order of the query, up to the first that the owner does not remember. */
    record ObjectOutcomesResponse(List<ObjectReply> replies) implements MetadataResponse {}

    record ChunksResponse(List<ChunkLocation> chunks) implements MetadataResponse {
        public ChunksResponse {
            chunks = List.copyOf(chunks);
        }
    }

    /**
     * One page of the shards that the metadata records for a disk.
     *
     * @param shards the shards, sorted by stream id (as unsigned bytes), chunk index and shard
     *     index
     * @param next first chunk of the next page; null on the last page
     * @param checksum the checksum of all of the partition's shards that are stored on the disk
     */
    record HeldShardsResponse(List<HeldShard> shards, @Nullable ChunkId next, long checksum)
            implements MetadataResponse {
        public HeldShardsResponse {
            shards = List.copyOf(shards);
        }
    }

    /**
     * One page of versions whose bytes can be relocated.
     *
     * @param next cursor for the next page; empty on the last page
     */
    record StoredVersionsResponse(List<StoredVersion> versions, Bytes next)
            implements MetadataResponse {
        public StoredVersionsResponse {
            versions = List.copyOf(versions);
        }
    }

    /**
     * One page of the streams that have a chunk of some coding. It may be empty although it has a
     * cursor.
     *
     * @param next cursor for the next page; empty on the last page
     */
    record CodedStreamsResponse(List<StreamId> streams, Bytes next) implements MetadataResponse {
        public CodedStreamsResponse {
            streams = List.copyOf(streams);
        }
    }

    /**
     * The state of a stream's re-encoding.
     *
     * @param chunkCount chunks in each generation; 0 if the stream is unknown, uncommitted or being
     *     deleted
     * @param current the generation that readers use
     * @param unused the lowest generation above all that are claimed or have a chunk
     * @param claim the open claim; 0 if there is none
     */
    record GenerationsResponse(int chunkCount, boolean pack, int current, int unused, long claim)
            implements MetadataResponse {}

    /**
     * One page of packs to compact, oldest first.
     *
     * @param next cursor for the next page; empty on the last page
     */
    record PacksResponse(List<PackCandidate> packs, Bytes next) implements MetadataResponse {
        public PacksResponse {
            packs = List.copyOf(packs);
        }
    }

    /**
     * One page of pack members, grouped by pack.
     *
     * @param next cursor for the next page; empty on the last page
     */
    record PackMembersResponse(List<PackMember> members, Bytes next) implements MetadataResponse {
        public PackMembersResponse {
            members = List.copyOf(members);
        }
    }

    record DigestResponse(PartitionDigest digest) implements MetadataResponse {}

    /**
     * The chunk counts of a partition, grouped by health.
     *
     * @param recounting whether some chunks are omitted, or may have fewer shards than counted
     */
    record ChunkCountsResponse(List<ChunkCount> counts, boolean recounting)
            implements MetadataResponse {
        public ChunkCountsResponse {
            counts = List.copyOf(counts);
        }
    }

    /** The active alerts of a partition, at most one of each kind. */
    record AlertsResponse(List<Alert> alerts) implements MetadataResponse {
        public AlertsResponse {
            alerts = List.copyOf(alerts);
        }
    }

    record StoredSizeResponse(StoredSize size) implements MetadataResponse {}

    record OwnersResponse(List<OwnedPartition> owners) implements MetadataResponse {
        public OwnersResponse {
            owners = List.copyOf(owners);
        }
    }

    /**
     * The history that a partition retains.
     *
     * @param historyMs history time of the last command in ms: log time, except that it never
     *     decreases
     * @param historyWindowMs how long superseded versions stay readable unless history is trimmed,
     *     in ms
     * @param fromMs earliest readable point in time, Unix ms
     */
    record HistoryResponse(long historyMs, long historyWindowMs, long fromMs)
            implements MetadataResponse {}

    /**
     * The time of a key's last change.
     *
     * @param historyMs history time in ms; 0 if the key has neither an object nor history
     */
    record LastChangeResponse(long historyMs) implements MetadataResponse {}

    /**
     * The time of a key's last purge.
     *
     * @param logMs log time in Unix ms; 0 if the key was never purged
     */
    record LastPurgeResponse(long logMs) implements MetadataResponse {}

    /**
     * The pending purges of an object partition.
     *
     * @param oldest the oldest pending purges, in order
     * @param lastOffset offset of the newest pending purge; -1 if there is none
     * @param logMs current log time of the partition, Unix ms
     * @param hasExpiredHistory whether rows that have left the history window are still stored;
     *     false unless requested
     */
    record PurgesResponse(
            List<PurgeRow> oldest,
            long count,
            long lastOffset,
            long logMs,
            boolean hasExpiredHistory)
            implements MetadataResponse {
        public PurgesResponse {
            oldest = List.copyOf(oldest);
        }

        /** Returns whether a purge at or before this offset is pending. */
        public boolean hasPendingUpTo(long offset) {
            return !oldest.isEmpty() && oldest.getFirst().offset() <= offset;
        }
    }

    /**
     * One page of the streams that a purge must wait for.
     *
     * @param next cursor for the next page; empty on the last page
     * @param trimOffsets for each object partition, the offset of its last trim or purge command
     *     that was folded here, and with it all earlier releases; -1 or absent if there is none
     * @param accounted the requested streams that are placed or committed, and not being deleted
     */
    record RemnantsResponse(
            List<Remnant> remnants, Bytes next, List<Long> trimOffsets, List<StreamId> accounted)
            implements MetadataResponse {
        public RemnantsResponse {
            remnants = List.copyOf(remnants);
            accounted = List.copyOf(accounted);
            trimOffsets = List.copyOf(trimOffsets);
        }
    }

    /**
     * One page of the purged objects whose bytes a copy keeps. It may be empty although it has a
     * cursor.
     *
     * @param next cursor for the next page; empty on the last page
     * @param trimOffsets as in {@link RemnantsResponse}
     */
    record SharedPurgesResponse(List<SharedPurge> shared, Bytes next, List<Long> trimOffsets)
            implements MetadataResponse {
        public SharedPurgesResponse {
            shared = List.copyOf(shared);
            trimOffsets = List.copyOf(trimOffsets);
        }
    }

    /**
     * The requested point in time is older than the retained history.
     *
     * @param fromMs earliest readable point in time, Unix ms
     */
    record OutOfHistoryResponse(long fromMs) implements MetadataResponse {}

    /**
     * This instance does not currently serve the partition. The client should look up the owners
     * again.
     */
    record NotOwnerResponse(int partition) implements MetadataResponse {}

    /** The query could not be served in time. */
    record UnavailableResponse(String detail) implements MetadataResponse {
        /** Adds the root cause's message. Those of its wrappers start with a class name. */
        public static UnavailableResponse of(String problem, Throwable failure) {
            Throwable cause = failure.getCause();
            if (cause != null) {
                return of(problem, cause);
            }
            String message = failure.getMessage();
            return new UnavailableResponse(message == null ? problem : problem + ": " + message);
        }
    }

    /** The command was decided, but this instance no longer knows the outcome. */
    record OutcomeUnknownResponse(String detail) implements MetadataResponse {}

    /** The query is invalid. */
    record InvalidQueryResponse(String detail) implements MetadataResponse {}

    /**
     * One page of rows that need some key-encryption keys. It may be empty although it has a
     * cursor.
     *
     * @param next cursor for the next page; empty on the last page
     */
    record KeyUsesResponse(List<KeyUse> uses, Bytes next) implements MetadataResponse {
        public KeyUsesResponse {
            uses = List.copyOf(uses);
        }
    }

    /**
     * One page of the versions that have shards. It may be empty although it is truncated.
     *
     * @param packed the versions that need only one pack
     * @param others the versions that may have streams or annotations, and the markers of the next
     *     page
     */
    record StoredPageResponse(List<PackMember> packed, VersionPage others)
            implements MetadataResponse {
        public StoredPageResponse {
            packed = List.copyOf(packed);
        }
    }

    /**
     * A page of snapshots and forks.
     *
     * @param clones the clones, by source and then oldest first
     * @param next the cursor of the next page; empty on the last
     */
    record ClonesResponse(List<CloneStatus> clones, Bytes next) implements MetadataResponse {
        public ClonesResponse {
            clones = List.copyOf(clones);
        }
    }

    /**
     * The exclusive space of clones, for one page of keys.
     *
     * @param spaces the clones that hold any
     * @param next the cursor of the next page; empty on the last
     */
    record CloneSpaceResponse(List<CloneSpace> spaces, Bytes next) implements MetadataResponse {
        public CloneSpaceResponse {
            spaces = List.copyOf(spaces);
        }
    }

    /**
     * A page of the versions that await replication.
     *
     * @param versions the versions
     * @param total all waiting versions and delete markers of the bucket in this partition
     * @param failedCount how many of them have failed
     * @param next the cursor of the next page; empty on the last
     * @param exceptions the bucket's first exceptions in this partition, by key
     * @param exceptionCount the number of all its exceptions in this partition
     */
    record UnreplicatedResponse(
            List<Unreplicated> versions,
            StoredSize total,
            long failedCount,
            Bytes next,
            List<ExceptedVersion> exceptions,
            long exceptionCount)
            implements MetadataResponse {
        public static final int EXCEPTIONS_MAX = 20;

        public UnreplicatedResponse {
            exceptions = List.copyOf(exceptions);
            versions = List.copyOf(versions);
        }
    }

    /** The keys that a partition owns. */
    record LayoutResponse(LayoutRow layout) implements MetadataResponse {}

    /**
     * One page of the rows that a parent's children adopt, read atomically with its layout.
     *
     * @param copied the rows for every child; repeating a large one could overflow the response
     * @param moved the other rows of each child; none unless it is copying or sealed
     * @param isLast whether nothing followed {@code upTo}
     */
    record MovingRowsResponse(
            LayoutRow layout,
            List<MovedRow> copied,
            List<ChildRows> moved,
            Bytes upTo,
            boolean isLast)
            implements MetadataResponse {
        public MovingRowsResponse {
            copied = List.copyOf(copied);
            moved = List.copyOf(moved);
        }

        /** Returns all rows of each child. */
        public List<ChildRows> children() {
            return moved.stream().map(child -> child.plus(copied)).toList();
        }
    }

    /** The query names a key that another partition owns under this partition count. */
    record WrongPartitionResponse(int partitionCount) implements MetadataResponse {}
}
