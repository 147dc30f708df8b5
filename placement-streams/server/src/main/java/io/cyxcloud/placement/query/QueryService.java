package io.cyxcloud.placement.query;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAlerts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAnnotations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBacklog;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucketOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCodedStreams;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletionTimes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDigest;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueKeyCount;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueTransitions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindEntities;
import io.cyxcloud.placement.api.query.MetadataQuery.FindGenerations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHeldShards;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHistory;
import io.cyxcloud.placement.api.query.MetadataQuery.FindIdentityOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindInlineVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataQuery.FindKeyUses;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastChange;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastPurge;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackMembers;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackedVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPacks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindParts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSetting;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.FindStoredSize;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUsers;
import io.cyxcloud.placement.api.query.MetadataQuery.ListClaims;
import io.cyxcloud.placement.api.query.MetadataQuery.ListDeleted;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjects;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjectsAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.ListPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.ListStoredVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.ListUploads;
import io.cyxcloud.placement.api.query.MetadataQuery.ListVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.ReencodingQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.RelocationQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.AlertsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletedVersionResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletionTimesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DigestResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.EntitiesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.IdentityOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.LastChangeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.LastPurgeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.LayoutResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OutcomeUnknownResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OwnersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.SettingResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredSizeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UsersResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.bucket.BucketView;
import io.cyxcloud.placement.chunk.ChunkView;
import io.cyxcloud.placement.identity.IdentityView;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.query.ReadBarrier.WaitPolicy;
import io.cyxcloud.placement.runtime.NotServedException;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.jspecify.annotations.Nullable;

/**
 * Executes queries against the partitions that this process serves. Blocking and thread-safe.
 *
 * <p>Reads are linearizable through ReadIndex. After a query arrives, the service fetches the end
 * offset of the partition's input from the broker and waits until the fold has applied everything
 * before it. This is correct even if the process has lost ownership meanwhile, because the fold is
 * a function of the log and every previously acknowledged write lies below that offset.
 *
 * <p>A query that accepts a stale response does not wait, and is served even while the log is
 * unreachable.
 */
public final class QueryService implements MetadataRoute {
    /**
     * A tick that was already in flight when the query arrived may be too early for it. The next
     * one cannot be.
     */
    private static final int TICKS_AWAITED_MAX = 2;

    private final ServedPartitions served;
    private final EndOffsetSource endOffsets;
    private final ReadBarrier barrier;
    private final PartitionOwners owners;
    private final LogTimeTicker logTime;

    public QueryService(
            ServedPartitions served,
            EndOffsetSource endOffsets,
            PartitionOwners owners,
            LogTimeTicker logTime) {
        this.served = served;
        this.endOffsets = endOffsets;
        this.barrier = new ReadBarrier(endOffsets);
        this.owners = owners;
        this.logTime = new CoalescingLogTimeTicker(logTime);
    }

    @Override
    public MetadataResponse query(MetadataQuery query, Duration timeout) {
        return execute(query, new WaitPolicy(System.nanoTime() + timeout.toNanos(), true));
    }

    @Override
    public MetadataResponse queryStaleOk(MetadataQuery query, Duration timeout) {
        return execute(query, new WaitPolicy(System.nanoTime() + timeout.toNanos(), false));
    }

    @Override
    public Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCurrent(
            MetadataQuery query) {
        try {
            return switch (query) {
                case FindBucket find -> {
                    BucketView view = served.bucket(query.partition());
                    yield barrier.whenCaughtUp(
                            view.open(), Topics.BUCKET_COMMANDS, () -> bucket(view, find));
                }
                case FindSetting find -> {
                    BucketView view = served.bucket(query.partition());
                    yield barrier.whenCaughtUp(
                            view.open(), Topics.BUCKET_COMMANDS, () -> setting(view, find));
                }
                case FindObject _, FindLayout _ -> {
                    ObjectView view = served.object(query.partition());
                    var find = (MetadataQuery.ObjectTableQuery) query;
                    yield barrier.whenCaughtUp(
                            view.open(),
                            Topics.OBJECT_COMMANDS,
                            () -> Ownership.read(view, find, () -> read(view, find)));
                }
                case FindChunks find -> {
                    ChunkView view = served.chunk(query.partition());
                    yield barrier.whenCaughtUp(
                            view.open(), Topics.PLACEMENTS, () -> chunks(view, find));
                }
                case FindBucketOutcome find -> {
                    BucketView view = served.bucket(query.partition());
                    yield ReadBarrier.whenApplied(
                            view.open(), find.offset(), () -> outcome(view, find));
                }
                case FindObjectOutcome find -> {
                    ObjectView view = served.object(query.partition());
                    yield ReadBarrier.whenApplied(
                            view.open(), find.offset(), () -> outcome(view, find));
                }
                case FindIdentityOutcome find -> {
                    IdentityView view = served.identity(query.partition());
                    yield ReadBarrier.whenApplied(
                            view.open(), find.offset(), () -> outcome(view, find));
                }
                case FindBuckets _,
                        FindJobs _,
                        FindUsers _,
                        FindEntities _,
                        FindObjectAsOf _,
                        FindPurges _,
                        FindRemnants _,
                        FindSharedPurges _,
                        FindHistory _,
                        FindLastChange _,
                        FindLastPurge _,
                        FindMovingRows _,
                        FindObjectOutcomes _,
                        FindStoredSize _,
                        FindAnnotations _,
                        FindClones _,
                        FindCloneSpace _,
                        ListClaims _,
                        ListPurges _,
                        ListDeleted _,
                        FindDeletedVersion _,
                        FindDeletionTimes _,
                        FindDeletedBuckets _,
                        FindUnreplicated _,
                        FindParts _,
                        FindKeyUses _,
                        ListStoredVersions _,
                        FindHeldShards _,
                        RelocationQuery _,
                        ReencodingQuery _,
                        ListObjects _,
                        ListObjectsAsOf _,
                        ListUploads _,
                        ListVersions _,
                        FindAlerts _,
                        FindDigest _,
                        FindChunkCounts _,
                        FindObjectCounts _,
                        FindOwners _ ->
                        Optional.empty();
            };
        } catch (NotServedException e) {
            return Optional.of(CompletableFuture.failedFuture(e));
        }
    }

    /** Serves the replies to recent commands from memory. */
    @Override
    public @Nullable MetadataResponse cachedResponse(MetadataQuery query) {
        if (!(query instanceof FindObjectOutcome find)) {
            return null;
        }
        try {
            return served.object(find.partition())
                    .open()
                    .outcome(find.offset(), find.commandId())
                    .map(ObjectOutcomeResponse::new)
                    .orElse(null);
        } catch (NotServedException e) {
            return null;
        }
    }

    private MetadataResponse execute(MetadataQuery query, WaitPolicy wait) {
        try {
            return switch (query) {
                case MetadataQuery.BucketTableQuery ofBuckets ->
                        executeBucketQuery(ofBuckets, wait);
                case MetadataQuery.IdentityTableQuery ofIdentity ->
                        executeIdentityQuery(ofIdentity, wait);
                case MetadataQuery.ObjectTableQuery ofObjects ->
                        executeObjectQuery(ofObjects, wait);
                case FindChunks find -> chunks(find, wait);
                case FindHeldShards find -> heldShards(find, wait);
                case FindRemnants find -> remnants(find, wait);
                case FindSharedPurges find -> served.chunk(find.partition()).sharedPurges(find);
                case FindCodedStreams find -> served.chunk(find.partition()).codedStreams(find);
                case FindGenerations find -> generations(find, wait);
                case RelocationQuery ofPacker -> executeRelocationQuery(ofPacker, wait);
                case FindDigest find -> digest(find, wait.deadlineNs());
                case FindChunkCounts find -> counts(find, wait);
                case FindObjectCounts find -> counts(find, wait.deadlineNs());
                case FindAlerts find ->
                        new AlertsResponse(served.open(find.table(), find.partition()).alerts());
                case FindOwners find -> new OwnersResponse(owners.owners(find.table()));
            };
        } catch (NotServedException | InvalidStateStoreException e) {
            return new NotOwnerResponse(query.partition());
        } catch (TimeoutException e) {
            return new UnavailableResponse("the partition was not applied in time");
        } catch (ExecutionException e) {
            return e.getCause() instanceof NotServedException
                    ? new NotOwnerResponse(query.partition())
                    : UnavailableResponse.of("the log cannot be read", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new UnavailableResponse("interrupted");
        }
    }

    @Override
    public void close() {
        endOffsets.close();
    }

    private MetadataResponse executeBucketQuery(
            MetadataQuery.BucketTableQuery query, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        BucketView view = served.bucket(query.partition());
        return switch (query) {
            case FindBucket find -> {
                barrier.awaitCaughtUp(view.open(), Topics.BUCKET_COMMANDS, wait);
                yield bucket(view, find);
            }
            case FindBuckets find -> {
                barrier.awaitCaughtUp(view.open(), Topics.BUCKET_COMMANDS, wait);
                yield view.buckets(find);
            }
            case FindDeletedBuckets find -> {
                barrier.awaitCaughtUp(view.open(), Topics.BUCKET_COMMANDS, wait);
                yield view.deleted(find);
            }
            case FindJobs find -> {
                barrier.awaitCaughtUp(view.open(), Topics.BUCKET_COMMANDS, wait);
                yield view.jobs(find);
            }
            case FindSetting find -> {
                barrier.awaitCaughtUp(view.open(), Topics.BUCKET_COMMANDS, wait);
                yield setting(view, find);
            }
            case FindBucketOutcome find -> {
                ReadBarrier.awaitApplied(view.open(), find.offset(), wait);
                yield outcome(view, find);
            }
        };
    }

    private static MetadataResponse bucket(BucketView view, FindBucket find) {
        return new BucketResponse(view.bucket(find.name()));
    }

    private static MetadataResponse setting(BucketView view, FindSetting find) {
        return new SettingResponse(
                find.deleted() == null
                        ? view.setting(find.name(), find.setting())
                        : view.deletedSetting(find.deleted(), find.setting()));
    }

    private MetadataResponse outcome(BucketView view, FindBucketOutcome find) {
        return view.open()
                .outcome(find.offset(), find.commandId())
                .<MetadataResponse>map(BucketOutcomeResponse::new)
                .orElseGet(() -> outcomeByRow(view, find));
    }

    private MetadataResponse executeIdentityQuery(
            MetadataQuery.IdentityTableQuery query, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        IdentityView view = served.identity(query.partition());
        return switch (query) {
            case FindUsers() -> {
                barrier.awaitCaughtUp(view.open(), Topics.IDENTITY_COMMANDS, wait);
                yield new UsersResponse(view.users());
            }
            case FindEntities find -> {
                barrier.awaitCaughtUp(view.open(), Topics.IDENTITY_COMMANDS, wait);
                yield new EntitiesResponse(
                        view.entities(new Entity(find.kind(), find.from()), find.countMax()));
            }
            case FindIdentityOutcome find -> {
                ReadBarrier.awaitApplied(view.open(), find.offset(), wait);
                yield outcome(view, find);
            }
        };
    }

    private MetadataResponse outcome(IdentityView view, FindIdentityOutcome find) {
        IdentityReply reply =
                view.open()
                        .outcome(find.offset(), find.commandId())
                        .orElseGet(() -> view.findReply(find.commandId()));
        return reply == null ? outcomeUnknown(find.offset()) : new IdentityOutcomeResponse(reply);
    }

    private MetadataResponse executeObjectQuery(
            MetadataQuery.ObjectTableQuery query, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        ObjectView view = served.object(query.partition());
        if (query instanceof FindObjectOutcomes find) {
            ReadBarrier.awaitApplied(view.open(), find.offsets().getLast(), wait);
            return ObjectResponses.outcomes(view, find);
        }
        if (query instanceof FindObjectOutcome find) {
            ReadBarrier.awaitApplied(view.open(), find.offset(), wait);
            return outcome(view, find);
        }
        barrier.awaitCaughtUp(view.open(), Topics.OBJECT_COMMANDS, wait);
        if (query instanceof FindObjectAsOf find && !awaitLogTimePast(find.timeMs(), view, wait)) {
            return Ownership.read(view, query, () -> logTimeNotReached(find.timeMs()));
        }
        if (query instanceof ListObjectsAsOf list && !awaitLogTimePast(list.timeMs(), view, wait)) {
            return logTimeNotReached(list.timeMs());
        }
        return Ownership.read(view, query, () -> read(view, query));
    }

    private static MetadataResponse read(ObjectView view, MetadataQuery.ObjectTableQuery query) {
        return switch (query) {
            case FindObject find -> ObjectResponses.object(view, find);
            case FindObjectAsOf find -> ObjectResponses.asOf(view, find);
            case FindPurges find -> view.purges(find);
            case FindHistory _ -> ObjectResponses.history(view);
            case FindLastChange find ->
                    new LastChangeResponse(view.changedMs(find.bucket(), find.key()));
            case FindLayout _ -> new LayoutResponse(view.layout());
            case FindMovingRows find -> view.movingRows(find);
            case FindLastPurge find ->
                    new LastPurgeResponse(view.purgedMs(find.bucket(), find.key()));
            case FindAnnotations find -> view.annotations(find);
            case FindClones find -> view.clones(find);
            case FindUnreplicated find -> view.unreplicated(find);
            case FindCloneSpace find -> view.cloneSpace(find);
            case ListClaims list -> ObjectResponses.unfenced(view, view.claims(list.query()));
            case ListPurges list -> ObjectResponses.unfenced(view, view.purgedKeys(list.query()));
            case ListDeleted list -> ObjectResponses.unfenced(view, view.deleted(list));
            case FindDeletedVersion find -> new DeletedVersionResponse(view.deletedVersion(find));
            case FindDeletionTimes find ->
                    new DeletionTimesResponse(view.deletionTimesMs(find.bucket()));
            case FindStoredSize find -> new StoredSizeResponse(view.size(find.buckets()));
            case ListObjectsAsOf list -> ObjectResponses.asOf(view, list);
            case ListVersions list -> ObjectResponses.versions(view, list);
            case ListObjects list -> ObjectResponses.objects(view, list);
            case ListStoredVersions list -> ObjectResponses.stored(view, list);
            case FindKeyUses find -> view.keyUses(find);
            case FindParts find -> ObjectResponses.parts(view, find);
            case ListUploads list -> ObjectResponses.uploads(view, list);
            case FindObjectOutcome _, FindObjectOutcomes _ ->
                    throw new IllegalStateException("handled above");
        };
    }

    private MetadataResponse executeRelocationQuery(RelocationQuery query, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        return switch (query) {
            case FindInlineVersions find -> {
                ObjectView view = served.object(find.partition());
                yield Ownership.read(view, find, () -> view.inlineVersions(find));
            }
            case FindDueTransitions find -> {
                ObjectView view = served.object(find.partition());
                yield Ownership.read(view, find, () -> view.dueTransitions(find));
            }
            case FindBacklog(MetadataTable table, int partition) ->
                    new StoredSizeResponse(
                            table == MetadataTable.OBJECTS
                                    ? served.object(partition).unpacked()
                                    : new StoredSize(served.chunk(partition).dueCount(), 0));
            case FindDueKeyCount(int partition) ->
                    new StoredSizeResponse(
                            new StoredSize(
                                    served.object(partition).dueKeyCount(wait.deadlineNs()), 0));
            case FindPacks find -> served.chunk(find.partition()).packs(find);
            case FindPackMembers find -> served.chunk(find.partition()).members(find);
            case FindPackedVersions find -> {
                ObjectView view = served.object(find.partition());
                barrier.awaitCaughtUp(view.open(), Topics.OBJECT_COMMANDS, wait);
                yield Ownership.read(view, find, () -> view.packedVersions(find.members()));
            }
        };
    }

    private MetadataResponse outcome(ObjectView view, FindObjectOutcome find) {
        return view.open()
                .outcome(find.offset(), find.commandId())
                .<MetadataResponse>map(ObjectOutcomeResponse::new)
                .orElseGet(() -> outcomeByRow(view, find));
    }

    /**
     * Returns whether log time has passed {@code timeMs}. No later command can then precede that
     * time, so an as-of query is repeatable. Log time stands still on an idle partition, so this
     * method appends a tick first if necessary.
     */
    private boolean awaitLogTimePast(long timeMs, ObjectView view, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        for (int i = 0;
                i < TICKS_AWAITED_MAX && !view.clock().hasPassed(timeMs) && wait.linearizable();
                i++) {
            long tickOffset =
                    logTime.appendTick(view.open().partition())
                            .get(wait.deadlineNs() - System.nanoTime(), TimeUnit.NANOSECONDS);
            ReadBarrier.awaitApplied(view.open(), tickOffset, wait);
        }
        return view.clock().hasPassed(timeMs);
    }

    private static MetadataResponse logTimeNotReached(long timeMs) {
        return new UnavailableResponse("log time has not passed " + timeMs);
    }

    private MetadataResponse chunks(FindChunks find, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        ChunkView view = served.chunk(find.partition());
        barrier.awaitCaughtUp(view.open(), Topics.PLACEMENTS, wait);
        return chunks(view, find);
    }

    private static MetadataResponse chunks(ChunkView view, FindChunks find) {
        return new ChunksResponse(
                find.chunkCount() == 0
                        ? List.of()
                        : view.chunks(find.stream(), find.firstChunk(), find.chunkCount()));
    }

    /**
     * Returns a disk's shards, including those from shard events appended before the query arrived.
     */
    private MetadataResponse heldShards(FindHeldShards find, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        ChunkView view = served.chunk(find.partition());
        barrier.awaitCaughtUp(view.open(), Topics.PLACEMENTS, wait);
        barrier.awaitCaughtUp(view.shardEvents(), Topics.SHARD_EVENTS, wait);
        return view.heldShards(find.disk(), find.from(), find.chunksMax());
    }

    private MetadataResponse generations(FindGenerations find, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        ChunkView view = served.chunk(find.partition());
        barrier.awaitCaughtUp(view.open(), Topics.PLACEMENTS, wait);
        return view.generations(find.stream());
    }

    private MetadataResponse remnants(FindRemnants find, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        ChunkView view = served.chunk(find.partition());
        barrier.awaitCaughtUp(view.open(), Topics.PLACEMENTS, wait);
        barrier.awaitCaughtUp(view.shardEvents(), Topics.SHARD_EVENTS, wait);
        return view.remnants(find);
    }

    /**
     * Returns a digest. It is deliberately not linearizable, because callers compare digests by the
     * offsets in them.
     */
    private MetadataResponse digest(FindDigest find, long deadlineNs)
            throws InterruptedException, TimeoutException {
        return new DigestResponse(served.digests(find.table(), find.partition()).take(deadlineNs));
    }

    private MetadataResponse counts(FindChunkCounts find, WaitPolicy wait)
            throws InterruptedException, ExecutionException, TimeoutException {
        ChunkView view = served.chunk(find.partition());
        barrier.awaitCaughtUp(view.shardEvents(), Topics.SHARD_EVENTS, wait);
        var counted = view.counts(find.disks(), System.currentTimeMillis());
        if (counted.counts().stream()
                .noneMatch(one -> one.isDegraded() && one.lossesSurvived() < 0)) {
            return counted;
        }
        // A replay may fold the deletion of a generation before the event that made it obsolete.
        barrier.awaitCaughtUp(view.open(), Topics.PLACEMENTS, wait);
        return view.counts(find.disks(), System.currentTimeMillis());
    }

    private MetadataResponse counts(FindObjectCounts find, long deadlineNs)
            throws InterruptedException, TimeoutException {
        return new StoredSizeResponse(served.object(find.partition()).counts().take(deadlineNs));
    }

    private MetadataResponse outcomeUnknown(long offset) {
        return new OutcomeUnknownResponse(
                served.evidence().finding().isPresent()
                        ? "the event log lost records; an operator must run 'cyxcloud recover'"
                        : "the command at " + offset + " was applied");
    }

    /**
     * Derives the outcome from the row if this command wrote it last. This is needed after a
     * partition move or a restart.
     */
    private MetadataResponse outcomeByRow(BucketView view, FindBucketOutcome find) {
        BucketRow row = view.bucket(find.name());
        return row != null && row.lastCommand().equals(find.commandId())
                ? new BucketOutcomeResponse(new BucketDone(row))
                : outcomeUnknown(find.offset());
    }

    private MetadataResponse outcomeByRow(ObjectView view, FindObjectOutcome find) {
        boolean versioned = view.rules(find.bucket()).isVersioned();
        VersionRow newest = view.newest(find.bucket(), find.key());
        return newest == null || !newest.lastCommand().equals(find.commandId())
                ? outcomeUnknown(find.offset())
                : new ObjectOutcomeResponse(
                        switch (newest) {
                            case ObjectRow row ->
                                    ObjectWritten.of(row.version(), versioned ? row.name() : null);
                            case MarkerRow marker -> new ObjectAccepted(marker.name(), true);
                        });
    }
}
