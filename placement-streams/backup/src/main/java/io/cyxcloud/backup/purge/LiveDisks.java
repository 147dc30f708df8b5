package io.cyxcloud.backup.purge;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.wiring.MetadataShardSource;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.reconcile.InventoryIterator;
import io.cyxcloud.shardstore.reconcile.MetadataInventory;
import io.cyxcloud.shardstore.reconcile.core.PairedInventories;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The disks of a running cluster. The clients' timeouts bound every call. Thread-safe. */
record LiveDisks(PurgeContext context) implements LostWrites.Disks {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int FENCE_POLLS_MAX = 120;

    @Override
    public boolean checksumsAgree(DiskId disk) throws InterruptedException {
        long checksum = call(disk, at -> context.shards().checksum(disk, at));
        return records(disk).reaches(checksum, Thread::sleep);
    }

    @Override
    public Iterator<ShardPair> compare(DiskId disk) {
        InventoryIterator.PageSource pages =
                (range, countMax) ->
                        call(disk, at -> context.shards().list(disk, at, range, countMax));
        return new PairedInventories(
                new InventoryIterator(pages, ShardRange.all()), records(disk).all());
    }

    @Override
    public boolean isUnrecorded(DiskId disk, ShardId shard) {
        return records(disk).find(shard).filter(LostWrites::isRecord).isEmpty()
                && call(
                        disk,
                        at -> context.shards().stat(disk, at, shard).handle((_, e) -> exists(e)));
    }

    @Override
    public boolean isAccounted(StreamId stream) {
        int count = context.log().partitionCount(Topics.PLACEMENTS);
        int partition = RecordKeys.partition(RecordKeys.ofStream(stream), count);
        var query = new FindRemnants(partition, 0, 0, List.of(stream), Bytes.EMPTY);
        return partition < count && context.metadata().remnants(query).accounted().contains(stream);
    }

    @Override
    public List<StreamId> fence(List<StreamId> streams) throws InterruptedException {
        if (streams.isEmpty()) {
            return streams;
        }
        var revocation = new AdvancePurge(new CommandId(UUID.randomUUID()), 0, -1, streams);
        List<Long> barrier = context.objects().get().appendToAll(revocation);
        int count = context.log().partitionCount(Topics.PLACEMENTS);
        return unusedAfter(barrier, streams, count, context.metadata()::remnants);
    }

    /** Returns the streams that are not in use once all commits up to these offsets are folded. */
    static List<StreamId> unusedAfter(
            List<Long> barrier,
            List<StreamId> streams,
            int partitionCount,
            Function<FindRemnants, RemnantsResponse> chunks)
            throws InterruptedException {
        // A restore may have undone a stream's partition. Only the barrier's count is never stale.
        List<Integer> partitions =
                streams.stream()
                        .map(one -> RecordKeys.partition(RecordKeys.ofStream(one), partitionCount))
                        .filter(one -> one < Math.max(partitionCount, barrier.size()))
                        .distinct()
                        .toList();
        List<StreamId> unused = new ArrayList<>(streams);
        int pollCount = 0;
        for (int partition : partitions) {
            var query = new FindRemnants(partition, 0, 0, streams, Bytes.EMPTY);
            RemnantsResponse response = chunks.apply(query);
            while (!RemnantWait.hasFolded(response.trimOffsets(), barrier)) {
                if (pollCount++ == FENCE_POLLS_MAX) {
                    throw new MetadataUnavailableException(
                            "chunk partition " + partition + " is behind");
                }
                Thread.sleep(POLL);
                response = chunks.apply(query);
            }
            unused.removeAll(response.accounted());
        }
        return unused;
    }

    @Override
    public void delete(DiskId disk, ShardId shard) {
        var _ = call(disk, at -> context.shards().delete(disk, at, shard).thenApply(_ -> true));
    }

    @Override
    public void abandon(List<StreamId> streams) {
        DataPathLog log = DataPathLog.of(context.log());
        streams.stream()
                .map(stream -> log.append(new StreamAbandoned(stream, System.currentTimeMillis())))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private MetadataInventory records(DiskId disk) {
        return new MetadataInventory(new MetadataShardSource(context.objects(), disk));
    }

    private static boolean exists(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (failure == null
                || (cause instanceof ShardException e && e.failure() == ShardFailure.NOT_FOUND)) {
            return failure == null;
        }
        throw new CompletionException(failure);
    }

    private <T> T call(DiskId disk, Function<DiskEndpoint, CompletableFuture<T>> request) {
        try {
            return request.apply(context.map().get().disk(disk).orElseThrow().endpoint()).join();
        } catch (CompletionException e) {
            throw new OperatorException(
                    "disk %s may hold lost writes: bring it back, or destroy and remove it (%s)"
                            .formatted(disk.value(), e.getMessage()),
                    e);
        }
    }
}
