package io.cyxcloud.backup.purge;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.client.PurgeClient;
import io.cyxcloud.shardstore.client.ShardClient;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/**
 * What a purge works with. It owns none of it. Methods block, and throw {@link
 * LogUnavailableException} or {@link io.cyxcloud.placement.api.MetadataUnavailableException}.
 *
 * @param commands pinned, because a pass's offsets mean nothing in a recovered log
 * @param leaseMs the longest lease of a write
 */
record PurgeContext(
        KafkaAccess kafka,
        EventLog log,
        CommandLog commands,
        PurgeClient metadata,
        Supplier<ClusterMap> map,
        ShardClient shards,
        Supplier<Metadata> objects,
        long leaseMs) {
    private static final byte[] KEY = RecordKeys.ofText("purge");

    /** Returns the pending purges, by object partition. */
    List<PurgesResponse> pending(boolean checkHistory) {
        return metadata.pending(log.partitionCount(Topics.OBJECT_COMMANDS), 1, checkHistory);
    }

    /**
     * Appends an {@link AdvancePurge} without effect on packs or purges to every object partition,
     * and returns the offsets.
     */
    List<Long> advance() throws InterruptedException {
        return advance(_ -> 0, _ -> -1);
    }

    /**
     * Appends an {@link AdvancePurge} with these fields to every object partition, and returns the
     * offsets.
     */
    List<Long> advance(IntToLongFunction backedUpMs, IntToLongFunction purgedOffset)
            throws InterruptedException {
        List<CompletableFuture<LogPosition>> appends = new ArrayList<>();
        for (int p = 0; p < log.partitionCount(Topics.OBJECT_COMMANDS); p++) {
            var command =
                    new AdvancePurge(
                            new CommandId(UUID.randomUUID()),
                            backedUpMs.applyAsLong(p),
                            purgedOffset.applyAsLong(p));
            appends.add(commands.append(Topics.OBJECT_COMMANDS, p, KEY, command));
        }
        List<Long> offsets = new ArrayList<>();
        for (CompletableFuture<LogPosition> append : appends) {
            offsets.add(await(append));
        }
        return offsets;
    }

    /** Appends an event to {@code cyx.purges}, and returns its offset. */
    static long append(EventLog log, PurgeEvent event) throws InterruptedException {
        return await(send(log, event));
    }

    static CompletableFuture<LogPosition> send(EventLog log, PurgeEvent event) {
        return log.append(Topics.PURGES, 0, KEY, event);
    }

    /** Returns the offset of an append. The producer's delivery timeout bounds the wait. */
    static long await(CompletableFuture<LogPosition> append) throws InterruptedException {
        try {
            return append.get().offset();
        } catch (ExecutionException e) {
            throw new LogUnavailableException("cannot append to the log: " + e.getCause(), e);
        }
    }
}
