package io.cyxcloud.placement.api;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ForClone;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.DeletedVersion;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CloneSpaceResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ClonesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CodedStreamsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.GenerationsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.JobsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.SettingRow;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to the metadata of buckets, objects, uploads and chunks. Calls block (they are
 * meant for virtual threads) and are linearizable. Thread-safe.
 *
 * <p>A call throws {@link MetadataUnavailableException} if the client's deadline expires.
 * Rejections are returned as replies.
 *
 * <p>Object calls take a bucket id returned by {@link #bucket} or {@link #resolve} of the same
 * instance. If that bucket has since been deleted, they continue in the bucket that now has its
 * name. If there is none, reads throw {@link NoSuchBucketException} and commands are rejected with
 * {@code NO_SUCH_BUCKET}. They never return {@code BUCKET_FENCED}.
 */
public interface Metadata extends AutoCloseable {
    /** Returns the bucket with this name, if it exists. */
    Optional<BucketRow> bucket(String name);

    /**
     * Returns the bucket with this name, from a cache if possible. The result is suitable for
     * object calls, which detect a deleted bucket, but does not prove that the bucket exists.
     */
    Optional<BucketRow> resolve(String name);

    /**
     * Returns one page of buckets, sorted by name. The cost does not depend on other owners'
     * buckets.
     */
    BucketsResponse buckets(FindBuckets query);

    /**
     * Returns all pages from {@code first} on. Each page is fetched lazily with its own deadline. A
     * bucket that exists during the entire iteration appears exactly once.
     *
     * @param first the first query, with a page size of at least 1
     */
    default Stream<List<BucketRow>> bucketPages(FindBuckets first) {
        if (first.countMax() == 0) {
            throw new IllegalArgumentException("a page size of 0 makes no progress");
        }
        BucketsResponse end = new BucketsResponse(List.of(), false, 0);
        return Stream.iterate(
                        buckets(first),
                        page -> !page.rows().isEmpty(),
                        page ->
                                page.truncated()
                                        ? buckets(first.pageAfter(page.rows().getLast().name()))
                                        : end)
                .map(BucketsResponse::rows);
    }

    /**
     * Appends the command and waits for its outcome. Versioning and object lock changes are in
     * effect when this returns, for every later write through any gateway. Use {@link
     * #deleteBucket} for deletion.
     */
    BucketReply execute(BucketCommand command);

    /** Returns the bucket's versioning and object lock rules, if the bucket exists. */
    Optional<BucketRules> rules(String name);

    /** Returns a bucket's configuration document, if it is set. */
    Optional<SettingRow> setting(String name, BucketSetting setting);

    /** Returns one page of jobs. */
    JobsResponse jobs(FindJobs query);

    /** Returns the job with this id, if it exists. */
    default Optional<JobRow> job(String id) {
        return jobs(new FindJobs(id, "", false, 1)).rows().stream()
                .filter(job -> job.id().equals(id))
                .findFirst();
    }

    /**
     * Deletes an empty bucket by running the fencing protocol. May be rejected with {@code
     * NO_SUCH_BUCKET}, {@code BUCKET_NOT_EMPTY}, or {@code DELETION_SUPERSEDED} if another deletion
     * is in progress.
     */
    BucketReply deleteBucket(String name, RequestOrigin origin);

    /**
     * Returns the buckets that were deleted within the history window and whose names have a
     * prefix, sorted by name. Several may have one name. Pages are fetched lazily.
     */
    Stream<DeletedBucket> deletedBuckets(String prefix);

    /** Removes some of the deleted buckets that have left the history, with their settings. */
    void forgetDeletedBuckets();

    /** Returns the {@link #deletedBuckets} that had this name. */
    default List<DeletedBucket> deletedBucketsNamed(String name) {
        return deletedBuckets(name).takeWhile(one -> one.row().name().equals(name)).toList();
    }

    /** Appends the command and waits for its outcome. */
    ObjectReply execute(ObjectCommand.ForKey command);

    /**
     * Executes up to 256 independent commands with one query for each partition. Each future ends
     * as a single call would. If this call throws, any of the commands may still take effect.
     */
    List<CompletableFuture<ObjectReply>> executeAll(List<ObjectCommand.ForKey> batch);

    /**
     * Returns the estimated log time, on which leases are based, in Unix ms. This is the local
     * clock unless a rejection showed that the log is ahead.
     */
    long logMs();

    /** Returns the current version of an object, if there is one. */
    default Optional<ObjectRow> object(BucketId bucket, String key) {
        return Optional.ofNullable(find(bucket, key, null).row());
    }

    /** Returns the given version, or the current version if {@code version} is null. */
    FoundVersion find(BucketId bucket, String key, @Nullable VersionName version);

    /**
     * Brings the log time of a key's partition up to date, so that the next {@link #find} returns a
     * fresh copy lease even if the partition is idle.
     */
    void advanceLogTime(BucketId bucket, String key);

    /**
     * Returns the object that was current at a log time (Unix ms). The result reflects exactly the
     * commands appended at or before that time. Finds nothing if the current version was a delete
     * marker.
     *
     * @throws OutOfHistoryException if the time is before the history window
     */
    FoundVersion findAsOf(BucketId bucket, String key, long timeMs);

    /**
     * Returns the timestamp of the command at a position in {@code cyx.object-commands}, in Unix
     * ms, or empty if there is none.
     */
    OptionalLong timeMs(LogPosition position);

    /**
     * Returns annotations of a version in no particular order, or empty if the version no longer
     * exists.
     *
     * @param name the annotation to return with its inline bytes; null for all, without them
     */
    Optional<List<AnnotationRow>> annotations(
            BucketId bucket, String key, ObjectRow version, @Nullable String name);

    /**
     * Returns the annotations that a version had at a log time in Unix ms, without inline bytes, or
     * empty if the time has left the history.
     */
    Optional<List<AnnotationRow>> annotationsAsOf(
            BucketId bucket, String key, ObjectRow version, long timeMs);

    /** Returns the total stored size of the given buckets. */
    StoredSize size(List<BucketId> buckets);

    /** Returns the history that all partitions retain. */
    RetainedHistory history();

    /**
     * Returns whether a key was written, changed or deleted after some {@link
     * RetainedHistory#endsMs}. A deletion is known only while it is in the history.
     */
    boolean hasChangedSince(BucketId bucket, String key, List<Long> endsMs);

    /**
     * Returns a page of the keys that have no object, because it was deleted at a log time (Unix
     * ms) or later, within the history window. Each entry is the deleted object, with the time of
     * its deletion as {@code sinceMs}. It also works for a deleted bucket.
     *
     * @param versions whether to add the keys that have a {@link #deletedVersion}; only the key of
     *     an entry is then reliable
     */
    ObjectPage listDeleted(ListQuery query, long fromMs, boolean versions);

    /**
     * Returns the newest version below a sequence that was deleted by its id at a log time (Unix
     * ms) or later, within the history window.
     */
    Optional<DeletedVersion> deletedVersion(
            BucketId bucket, String key, long fromMs, long belowSequence);

    /**
     * Returns log times at which objects were deleted, in Unix ms and in no particular order. Every
     * deletion within the history window is at most ten seconds after one of them.
     */
    List<Long> deletionTimesMs(BucketId bucket);

    /** Returns a page of the bucket's versions, merged from all partitions. */
    VersionPage versions(VersionsQuery query);

    /** Returns a page of one partition's versions that have shards. A deleted bucket has none. */
    StoredPageResponse storedVersions(int partition, VersionsQuery query);

    /** Returns a page of the bucket's objects, merged from all partitions. */
    ObjectPage list(ListQuery query);

    /**
     * Returns the page that {@link #list} would have returned at a log time (Unix ms).
     *
     * @throws OutOfHistoryException if the time is before the history window
     */
    ObjectPage listAsOf(ListQuery query, long timeMs);

    /**
     * Returns an upload and its parts numbered above {@code afterPart}, if the upload is in
     * progress.
     *
     * @param afterPart 0 to start at the first part
     * @param partsMax 0 (only the upload itself) to 1000
     */
    Optional<PartPage> parts(
            BucketId bucket, String key, UploadId upload, int afterPart, int partsMax);

    /** Returns a page of the bucket's multipart uploads. */
    UploadPage uploads(UploadsQuery query);

    /**
     * Returns the shard locations of a range of a stream's chunks, in chunk order. Unknown chunks
     * are omitted. Positions are looked up in the current generation; see {@link ChunkId}.
     *
     * @param chunkCount 1 to 1000
     */
    List<ChunkLocation> chunks(StreamId stream, int firstChunk, int chunkCount);

    /**
     * Returns the number of chunk partitions. Callers of {@link #shardsOnDisk} must query each of
     * them.
     */
    int chunkPartitions();

    /**
     * Returns a page of the shards that one chunk partition records for a disk, ordered by stream
     * (as unsigned bytes), chunk and shard index. It reflects all shard events appended before the
     * call.
     *
     * @param partition 0 to {@link #chunkPartitions} - 1
     * @param from the first chunk to scan; null to start at the beginning
     * @param chunksMax the number of chunks to scan, 1 to 1000
     */
    HeldShardsResponse shardsOnDisk(
            int partition, DiskId disk, @Nullable ChunkId from, int chunksMax);

    /** Executes a command in some object partitions concurrently, and returns their replies. */
    List<ObjectReply> executeIn(List<Integer> partitions, ForClone command);

    /** Returns snapshots and forks as one partition knows them. */
    ClonesResponse clones(FindClones query);

    /** Returns a page of the space that clones hold exclusively in one partition. */
    CloneSpaceResponse cloneSpace(FindCloneSpace query);

    /**
     * Returns a page of the keys that were changed during a read-through migration. In place of an
     * ETag, each has its {@link io.cyxcloud.events.checksum.ClaimBaseline}.
     */
    ObjectPage claims(ListQuery query);

    /** Returns the log time of a key's latest purge in Unix ms, or 0 if there was none. */
    long purgedMs(BucketId bucket, String key);

    /** Returns a page of the purged keys. Each has its {@link #purgedMs} as its time. */
    ObjectPage purgedKeys(ListQuery query);

    /** Removes a batch of claims in every partition. */
    void releaseClaims(ObjectCommand.ReleaseClaims command);

    /** Returns whether {@link #claims} has a key. */
    boolean isClaimed(BucketId bucket, String key);

    /** Returns a page of one partition's versions that await replication. */
    UnreplicatedResponse unreplicated(FindUnreplicated query);

    /**
     * Returns a recent number of object partitions. It can lag behind a growth, so it suits only
     * work that is repeated anyway.
     */
    int objectPartitions();

    /**
     * Runs a pass with the number of object partitions, and repeats it if that has changed
     * meanwhile. The pass whose result is returned had each key in exactly one partition.
     */
    <T> T acrossPartitions(IntFunction<T> underCount);

    /**
     * Returns whether an ascending scan must visit a partition. A growth moves keys only to higher
     * partitions, so such a scan misses no key, but may see one twice.
     */
    default boolean hasObjectPartition(int partition) {
        return partition < objectPartitions() || acrossPartitions(count -> partition < count);
    }

    /**
     * Appends a repeatable command to every object partition while none is paused, and returns its
     * offsets by partition. Later reads wait until it is applied.
     */
    List<Long> appendToAll(ObjectCommand command);

    /** Returns the id of a new stream. The chunk partitions of an unfinished growth get none. */
    default StreamId newStreamId(UUID random) {
        return StreamId.pinned(random, Math.min(objectPartitions(), chunkPartitions()));
    }

    /** Returns the chunks of one chunk partition, counted by coding and health. */
    ChunkCountsResponse chunkCounts(int partition);

    /**
     * Returns a page of one chunk partition's streams that have a chunk of this coding. It may lag
     * behind recent placements.
     *
     * @param after the previous page's cursor; empty for the first page
     */
    CodedStreamsResponse streamsCodedAs(int partition, ChunkCoding coding, Bytes after);

    /** Returns the state of a stream's re-encoding. */
    GenerationsResponse generations(StreamId stream);

    /**
     * Returns a page of one object partition's existing, non-empty inline versions with their
     * bytes, oldest first. A page may end early, at about 1 MiB. It may lack the latest writes.
     *
     * @param beforeMs only versions modified before this time, Unix ms
     * @param after the previous page's cursor; empty for the first page
     * @param countMax 1 to 1000
     */
    StoredVersionsResponse inlineVersions(int partition, long beforeMs, Bytes after, int countMax);

    /**
     * Returns the cursor of the first of the {@link #inlineVersions}; empty if there is none. An
     * empty page does not prove that, because it omits versions that moved while it was read.
     */
    default Bytes oldestInline(int partition, long beforeMs) {
        return inlineVersions(partition, beforeMs, Bytes.EMPTY, 1).next();
    }

    /** Returns the total of one partition's {@link #inlineVersions}, of any age. */
    StoredSize unpacked(int partition);

    /**
     * Returns a page of one object partition's versions that are due for a lifecycle transition,
     * with their inline bytes. It may lack the latest writes, and may be empty although it has a
     * cursor.
     *
     * @param nowMs the estimated log time, Unix ms
     * @param after the previous page's cursor; empty for the first page
     */
    StoredVersionsResponse dueTransitions(int partition, long nowMs, Bytes after);

    /**
     * Returns a page of one chunk partition's packs to compact, oldest first. It may lag behind
     * recent commands, and may be empty although it has a cursor.
     *
     * @param beforeMs only packs for which the reason applied before this time, Unix ms
     * @param after the previous page's cursor; empty for the first page
     * @param countMax 1 to 1000
     */
    PacksResponse packsToCompact(
            int partition, CompactionReason reason, long beforeMs, Bytes after, int countMax);

    /**
     * Returns the versions whose bytes are in these packs now, including those that only the
     * history needs. A pack is deleted after all of them are relocated. The latest commits may be
     * missing. The caller bounds the result, which has up to a few thousand versions per pack.
     */
    List<StoredVersion> packMembers(List<StreamId> packs);

    /**
     * Appends the commands without waiting for each, and returns their outcomes in order. A
     * repeated command is accepted. If the call throws, any of the commands may still take effect.
     */
    List<ObjectReply> relocate(List<RelocateData> commands);

    /**
     * Returns a page of one object partition's rows with data keys that these key-encryption keys
     * wrap. A page may be empty although it has a cursor.
     *
     * @param after the previous page's cursor; empty for the first page
     */
    KeyUsesResponse keyUses(int partition, List<String> kekIds, Bytes after);

    /** Executes the commands as {@link #relocate} does. */
    List<ObjectReply> rewrap(List<RewrapKeys> commands);

    /**
     * Returns a view pinned to one bucket. Its calls fail if that bucket is deleted, even if the
     * name is reused. The view needs no closing.
     */
    Metadata pinnedTo(BucketRow bucket);

    /** Returns a view in which {@link #setting} reads the last settings of a deleted bucket. */
    Metadata withSettingsOf(DeletedBucket bucket);

    /**
     * Returns a view that runs a check right before it appends each command. The check throws to
     * prevent that. The view needs no closing.
     */
    Metadata fencedBy(Runnable check);

    /**
     * Returns a view whose commands have no effect, and fail as unavailable, once the log has been
     * recovered again. Work must take it before the reads and the shard writes that its commands
     * rely on. Until that recovery, each call returns the same view. It needs no closing.
     */
    Metadata pinned();

    /**
     * Returns a read-only view whose results may be stale. Owners respond from their current state
     * without fetching the end offset, so reads work while the event log is unreachable. The view
     * needs no closing.
     */
    Metadata staleOk();

    @Override
    void close();
}
