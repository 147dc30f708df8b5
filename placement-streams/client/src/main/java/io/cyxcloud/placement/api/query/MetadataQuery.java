package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query to the instance that owns a metadata partition. Queries are linearizable unless
 * documented otherwise.
 */
public sealed interface MetadataQuery {
    /** Returns the table to query. */
    MetadataTable table();

    int partition();

    /** A query about buckets, which are all in one partition. */
    sealed interface BucketTableQuery extends MetadataQuery {
        @Override
        default MetadataTable table() {
            return MetadataTable.BUCKETS;
        }

        @Override
        default int partition() {
            return 0;
        }
    }

    /** A query about objects or multipart uploads. */
    sealed interface ObjectTableQuery extends MetadataQuery {
        @Override
        default MetadataTable table() {
            return MetadataTable.OBJECTS;
        }
    }

    /** A query about IAM entities or access keys, which are all in one partition. */
    sealed interface IdentityTableQuery extends MetadataQuery {
        @Override
        default MetadataTable table() {
            return MetadataTable.IDENTITY;
        }

        @Override
        default int partition() {
            return 0;
        }
    }

    /** Requests all users, sorted by name. */
    record FindUsers() implements IdentityTableQuery {}

    /**
     * Requests one page of IAM entities of one kind, sorted by name.
     *
     * @param from inclusive start name, which need not exist
     * @param countMax page size, 1 to 100
     */
    record FindEntities(EntityKind kind, String from, int countMax) implements IdentityTableQuery {
        public static final int COUNT_MAX = 100;

        public FindEntities {
            if (countMax < 1 || countMax > COUNT_MAX) {
                throw new IllegalArgumentException(countMax + " rows: expected 1..100");
            }
        }
    }

    /** Requests the outcome of the identity command at an offset. */
    record FindIdentityOutcome(long offset, CommandId commandId) implements IdentityTableQuery {}

    record FindBucket(String name) implements BucketTableQuery {}

    /**
     * Requests one page of buckets, sorted by name.
     *
     * @param prefix required prefix of the bucket name
     * @param after exclusive start name; empty for the first page
     * @param owner owner id to filter by; null for all owners
     * @param countMax page size, 0 (count only) to 10,000
     * @param indexKey index key that a setting of the bucket must have; null for no condition
     */
    record FindBuckets(
            String prefix,
            String after,
            @Nullable String owner,
            int countMax,
            @Nullable String indexKey)
            implements BucketTableQuery {
        public static final int COUNT_MAX = 10_000;

        public FindBuckets {
            if (countMax < 0 || countMax > COUNT_MAX) {
                throw new IllegalArgumentException(countMax + " buckets: expected 0..10000");
            }
        }

        /** Creates a query without an index key. */
        public FindBuckets(String prefix, String after, @Nullable String owner, int countMax) {
            this(prefix, after, owner, countMax, null);
        }

        /** Returns the same query for the page after the given name. */
        public FindBuckets pageAfter(String name) {
            return new FindBuckets(prefix, name, owner, countMax, indexKey);
        }
    }

    /** Requests the outcome of the bucket command at an offset. */
    record FindBucketOutcome(long offset, CommandId commandId, String name)
            implements BucketTableQuery {}

    /**
     * Requests a configuration document of a bucket.
     *
     * @param deleted the id of a deleted bucket; null for the bucket that has the name
     */
    record FindSetting(String name, BucketSetting setting, @Nullable BucketId deleted)
            implements BucketTableQuery {}

    /**
     * Requests a page of the deleted buckets whose names have a prefix, sorted by name.
     *
     * @param after the previous page's cursor; empty for the first page
     */
    record FindDeletedBuckets(String prefix, Bytes after) implements BucketTableQuery {}

    /** Requests a page of the jobs whose ids have a prefix and follow {@code after}. */
    record FindJobs(String prefix, String after, boolean runningOnly, int countMax)
            implements BucketTableQuery {}

    /**
     * Requests one version of a key.
     *
     * @param version the version to find; null for the current version
     */
    record FindObject(int partition, BucketId bucket, String key, @Nullable VersionName version)
            implements ObjectTableQuery {
        /** Creates a query for the current version. */
        public FindObject(int partition, BucketId bucket, String key) {
            this(partition, bucket, key, null);
        }
    }

    /**
     * Requests the object that was current at a point in time.
     *
     * @param timeMs log time to read at, Unix ms
     */
    record FindObjectAsOf(int partition, BucketId bucket, String key, long timeMs)
            implements ObjectTableQuery {}

    /**
     * Requests the partition's pending purges.
     *
     * @param countMax maximum number of purges to list, 1 to 100
     * @param checkHistory whether to look for expired history rows, which costs a scan
     */
    record FindPurges(int partition, int countMax, boolean checkHistory)
            implements ObjectTableQuery {
        public static final int COUNT_MAX = 100;

        public FindPurges {
            if (countMax < 1 || countMax > COUNT_MAX) {
                throw new IllegalArgumentException(countMax + " purges: expected 1..100");
            }
        }
    }

    /**
     * Requests the streams that a purge must wait for. It also makes the packs with expired members
     * due for compaction, until the partition moves.
     *
     * @param purgeMs log time at which the purge began, Unix ms
     * @param leaseEndMs uncommitted data counts if its lease ends by this time, Unix ms
     * @param streams the streams to examine, at most 500; empty to scan the partition
     * @param after cursor from the previous page of a scan; empty for the first page
     */
    record FindRemnants(
            int partition, long purgeMs, long leaseEndMs, List<StreamId> streams, Bytes after)
            implements MetadataQuery {
        public static final int STREAMS_MAX = 500;

        public FindRemnants {
            streams = List.copyOf(streams);
            if (streams.size() > STREAMS_MAX) {
                throw new IllegalArgumentException(streams.size() + " streams: expected 0..500");
            }
        }

        @Override
        public MetadataTable table() {
            return MetadataTable.CHUNKS;
        }
    }

    /**
     * Requests one page of the purged objects whose bytes a copy keeps. It may lag behind the
     * object partitions.
     *
     * @param purged the purged key; null for all keys
     * @param after cursor from the previous page; empty for the first page
     */
    record FindSharedPurges(int partition, @Nullable ObjectName purged, Bytes after)
            implements MetadataQuery {
        @Override
        public MetadataTable table() {
            return MetadataTable.CHUNKS;
        }
    }

    /** Requests the extent of the partition's retained history. */
    record FindHistory(int partition) implements ObjectTableQuery {}

    /** Requests when a key was last written, changed or deleted. */
    record FindLastChange(int partition, BucketId bucket, String key) implements ObjectTableQuery {}

    /** Requests a partition's part of {@link io.cyxcloud.placement.api.Metadata#listDeleted}. */
    record ListDeleted(int partition, ListQuery query, long fromMs, boolean versions)
            implements ObjectTableQuery {}

    /** See {@link io.cyxcloud.placement.api.Metadata#deletedVersion}. */
    record FindDeletedVersion(
            int partition, BucketId bucket, String key, long fromMs, long belowSequence)
            implements ObjectTableQuery {}

    /** Requests when objects of a bucket were deleted. */
    record FindDeletionTimes(int partition, BucketId bucket) implements ObjectTableQuery {}

    /** Requests when a version of a key was last purged. */
    record FindLastPurge(int partition, BucketId bucket, String key) implements ObjectTableQuery {}

    /**
     * Requests one page of the partition's objects as of a point in time.
     *
     * @param timeMs log time to read at, Unix ms
     */
    record ListObjectsAsOf(int partition, ListQuery query, long timeMs)
            implements ObjectTableQuery {}

    /**
     * Requests annotations of a version.
     *
     * @param name the annotation to return with its inline bytes; null for all, without them
     * @param asOfMs a log time, Unix ms, for all annotations that the version had then; 0 for the
     *     present
     */
    record FindAnnotations(
            int partition,
            BucketId bucket,
            String key,
            ExactVersion version,
            @Nullable String name,
            long asOfMs)
            implements ObjectTableQuery {}

    /** Requests one page of the partition's object versions. */
    record ListVersions(int partition, VersionsQuery query) implements ObjectTableQuery {}

    /** Requests one page of the partition's objects. */
    record ListObjects(int partition, ListQuery query) implements ObjectTableQuery {}

    record FindParts(
            int partition,
            BucketId bucket,
            String key,
            UploadId upload,
            int afterPart,
            int partsMax)
            implements ObjectTableQuery {}

    /**
     * Requests one page of the partition's rows that need some key-encryption keys.
     *
     * @param after cursor from the previous page; empty for the first page
     */
    record FindKeyUses(int partition, List<String> kekIds, Bytes after)
            implements ObjectTableQuery {
        public FindKeyUses {
            kekIds = List.copyOf(kekIds);
        }
    }

    /** Requests one page of the partition's object versions that have shards. */
    record ListStoredVersions(int partition, VersionsQuery query) implements ObjectTableQuery {}

    /** Requests one page of the partition's multipart uploads. */
    record ListUploads(int partition, UploadsQuery query) implements ObjectTableQuery {}

    /**
     * Requests the outcome of the object command at an offset.
     *
     * @param key object key; empty for a bucket fence
     */
    record FindObjectOutcome(
            int partition, long offset, CommandId commandId, BucketId bucket, String key)
            implements ObjectTableQuery {}

    /** Requests the outcomes of several commands, each given by its offset and its id. */
    record FindObjectOutcomes(int partition, List<Long> offsets, List<CommandId> commandIds)
            implements ObjectTableQuery {
        /** Also bounds the commands of a batch, which a client's commit may have to wait behind. */
        public static final int COUNT_MAX = 256;

        public FindObjectOutcomes {
            if (offsets.isEmpty()
                    || offsets.size() > COUNT_MAX
                    || offsets.size() != commandIds.size()) {
                throw new IllegalArgumentException("expected 1..256 offsets, and an id for each");
            }
        }
    }

    record FindChunks(int partition, StreamId stream, int firstChunk, int chunkCount)
            implements MetadataQuery {
        public static final int CHUNKS_MAX = 1_000;

        public FindChunks {
            if (firstChunk < 0 || chunkCount < 0 || chunkCount > CHUNKS_MAX) {
                throw new IllegalArgumentException(
                        chunkCount + " chunks from " + firstChunk + ": expected 0..1000 of them");
            }
        }

        @Override
        public MetadataTable table() {
            return MetadataTable.CHUNKS;
        }
    }

    /**
     * Requests one page of the shards that the partition records for a disk, sorted by stream id
     * (as unsigned bytes), chunk index and shard index.
     *
     * @param from first chunk to scan; null to start at the beginning
     * @param chunksMax maximum number of chunks to scan, 1 to 1,000
     */
    record FindHeldShards(int partition, DiskId disk, @Nullable ChunkId from, int chunksMax)
            implements MetadataQuery {
        public static final int CHUNKS_MAX = 1_000;

        public FindHeldShards {
            if (chunksMax < 1 || chunksMax > CHUNKS_MAX) {
                throw new IllegalArgumentException(chunksMax + " chunks: expected 1..1000");
            }
        }

        @Override
        public MetadataTable table() {
            return MetadataTable.CHUNKS;
        }
    }

    /** A query of the re-encoder. */
    sealed interface ReencodingQuery extends MetadataQuery {
        @Override
        default MetadataTable table() {
            return MetadataTable.CHUNKS;
        }
    }

    /**
     * Requests one page of the partition's streams that have a chunk of some coding. Not
     * linearizable.
     *
     * @param after cursor from the previous page; empty for the first page
     */
    record FindCodedStreams(int partition, ChunkCoding coding, Bytes after)
            implements ReencodingQuery {}

    /** Requests the state of a stream's re-encoding. */
    record FindGenerations(int partition, StreamId stream) implements ReencodingQuery {}

    /** A query about packing or backlogs. A page has at most {@link #COUNT_MAX} items. */
    sealed interface RelocationQuery extends MetadataQuery {
        int COUNT_MAX = 1_000;

        private static void checkCount(int count) {
            if (count < 1 || count > COUNT_MAX) {
                throw new IllegalArgumentException(count + " items: expected 1..1000");
            }
        }

        @Override
        default MetadataTable table() {
            return this instanceof FindPacks || this instanceof FindPackMembers
                    ? MetadataTable.CHUNKS
                    : MetadataTable.OBJECTS;
        }
    }

    /**
     * Requests one page of the partition's non-empty inline versions, oldest first. Not
     * linearizable.
     *
     * @param beforeMs only versions modified before this time, Unix ms
     * @param after cursor from the previous page; empty for the first page
     */
    record FindInlineVersions(int partition, long beforeMs, Bytes after, int countMax)
            implements RelocationQuery {
        public FindInlineVersions {
            RelocationQuery.checkCount(countMax);
        }
    }

    /**
     * Requests one page of the partition's versions that are due for a lifecycle transition. Not
     * linearizable.
     *
     * @param nowMs the estimated log time, Unix ms
     * @param after cursor from the previous page; empty for the first page
     */
    record FindDueTransitions(int partition, long nowMs, Bytes after) implements RelocationQuery {}

    /**
     * Requests the number of a partition's keys that are due for a lifecycle action. Not
     * linearizable.
     */
    record FindDueKeyCount(int partition) implements RelocationQuery {}

    /** Requests the versions of those members whose bytes are still in their pack. */
    record FindPackedVersions(int partition, List<PackMember> members) implements RelocationQuery {
        public FindPackedVersions {
            members = List.copyOf(members);
            RelocationQuery.checkCount(members.size());
        }
    }

    /**
     * Requests one page of the packs to compact for a reason, oldest first. Not linearizable.
     *
     * @param beforeMs only packs for which the reason applied before this time, Unix ms
     * @param after cursor from the previous page; empty for the first page
     */
    record FindPacks(
            int partition, CompactionReason reason, long beforeMs, Bytes after, int countMax)
            implements RelocationQuery {
        public FindPacks {
            RelocationQuery.checkCount(countMax);
        }
    }

    /**
     * Requests one page of the members of some packs. Not linearizable.
     *
     * @param after cursor from the previous page; empty for the first page
     */
    record FindPackMembers(int partition, List<StreamId> packs, Bytes after)
            implements RelocationQuery {
        public FindPackMembers {
            packs = List.copyOf(packs);
            RelocationQuery.checkCount(packs.size());
        }
    }

    /**
     * Requests the combined size of some buckets in the partition.
     *
     * @param buckets bucket ids, at most 1,000
     */
    record FindStoredSize(int partition, List<BucketId> buckets) implements ObjectTableQuery {
        public static final int BUCKETS_MAX = 1_000;

        public FindStoredSize {
            buckets = List.copyOf(buckets);
            if (buckets.size() > BUCKETS_MAX) {
                throw new IllegalArgumentException(buckets.size() + " buckets: expected 0..1000");
            }
        }
    }

    /**
     * Requests a digest of the partition's rows. Not linearizable: the response includes the
     * positions that it reflects.
     */
    record FindDigest(MetadataTable table, int partition) implements MetadataQuery {}

    /**
     * Requests the partition's chunk counts by health.
     *
     * @param disks the disks with their locations and failures; if empty, those that the partition
     *     knows apply
     */
    record FindChunkCounts(int partition, List<DiskInfo> disks) implements MetadataQuery {
        @Override
        public MetadataTable table() {
            return MetadataTable.CHUNKS;
        }
    }

    /** Requests the number and size of the partition's current objects. Not linearizable. */
    record FindObjectCounts(int partition) implements MetadataQuery {
        @Override
        public MetadataTable table() {
            return MetadataTable.OBJECTS;
        }
    }

    /**
     * Requests the partition's active alerts. Not linearizable, so a stopped fold also responds.
     */
    record FindAlerts(MetadataTable table, int partition) implements MetadataQuery {}

    /**
     * Requests the work that waits in a partition: for objects the inline bodies to pack, and for
     * chunks the streams that garbage collection must visit, without their size. Not linearizable.
     */
    record FindBacklog(MetadataTable table, int partition) implements RelocationQuery {
        public FindBacklog {
            if (table != MetadataTable.OBJECTS && table != MetadataTable.CHUNKS) {
                throw new IllegalArgumentException(table + " has no backlog");
            }
        }
    }

    /** Requests the owner of each partition of a table. Any instance can respond. */
    record FindOwners(MetadataTable table) implements MetadataQuery {
        @Override
        public int partition() {
            return 0;
        }
    }

    /**
     * Requests the snapshots and forks of one bucket, or a page of those of all buckets.
     *
     * @param source the bucket; null for all
     * @param name the name of the clones to return; null for any
     * @param after the previous page's cursor; empty for the first page
     */
    record FindClones(int partition, @Nullable BucketId source, @Nullable String name, Bytes after)
            implements ObjectTableQuery {}

    /**
     * Requests the space that the clones of a bucket hold exclusively, for one page of keys.
     *
     * @param after the previous page's cursor; empty for the first page
     */
    record FindCloneSpace(int partition, BucketId bucket, Bytes after)
            implements ObjectTableQuery {}

    /**
     * Requests a page of the keys that were changed during a read-through migration.
     *
     * @param query the page
     */
    record ListClaims(int partition, ListQuery query) implements ObjectTableQuery {}

    /**
     * Requests a page of the keys that have been purged.
     *
     * @param query the page
     */
    record ListPurges(int partition, ListQuery query) implements ObjectTableQuery {}

    /**
     * Requests a page of the versions of a bucket that await replication, oldest first.
     *
     * @param after the previous page's cursor; empty for the first page
     * @param countMax page size; at most 1,000 are returned
     */
    record FindUnreplicated(int partition, BucketId bucket, Bytes after, int countMax)
            implements ObjectTableQuery {}

    /** Requests which keys the partition owns. It is served in every phase of a growth. */
    record FindLayout(int partition) implements ObjectTableQuery {}

    /** Requests the next page of a parent's rows, and then of their changes, after a cursor. */
    record FindMovingRows(int partition, Bytes after) implements ObjectTableQuery {}
}
