package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.placement.runtime.InputRecord;
import io.cyxcloud.placement.runtime.Output;
import io.cyxcloud.placement.runtime.OutputTopic;
import io.cyxcloud.placement.runtime.SinkKey;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Headers;

/** Collects the records that a chunk partition emits in one step. Not thread-safe. */
final class ChunkOutputs {
    private static final OutputTopic<ChunkEvent> EVENTS = new OutputTopic<>(Topics.CHUNK_EVENTS);
    private static final OutputTopic<ShardEvent> SHARD_EVENTS =
            new OutputTopic<>(Topics.SHARD_EVENTS);
    private static final OutputTopic<DiskCommand> DISK_COMMANDS =
            new OutputTopic<>(Topics.DISK_COMMANDS);
    private static final OutputTopic<MembershipCommand> MEMBERSHIP_COMMANDS =
            new OutputTopic<>(Topics.MEMBERSHIP_COMMANDS);

    private final List<Output> outputs = new ArrayList<>();
    private final int partition;
    private final long wallClockMs;
    private final boolean isDeletionHeld;

    ChunkOutputs(int partition, long wallClockMs, boolean isDeletionHeld) {
        this.partition = partition;
        this.wallClockMs = wallClockMs;
        this.isDeletionHeld = isDeletionHeld;
    }

    List<Output> toList() {
        return outputs;
    }

    /** Adds the events that follow from an input record. */
    void addEvents(List<ChunkEvent> events, InputRecord at) {
        for (int i = 0; i < events.size(); i++) {
            ChunkEvent event = events.get(i);
            outputs.add(EVENTS.record(key(event.chunk()), event, at.timestampMs(), at.eventId(i)));
        }
    }

    /** Adds an event of a background step. Its id is the prefix, its type and its chunk. */
    void addEvent(ChunkEvent event, String idPrefix) {
        Headers id = EventIds.of(idPrefix + event.getClass().getSimpleName() + "/" + event.chunk());
        outputs.add(EVENTS.record(key(event.chunk()), event, wallClockMs, id));
    }

    /** Adds the retirement of a decision's surplus copies and the commands for its deletions. */
    void addCopyChanges(ChunkDecision decision) {
        ChunkId chunk = decision.chunk();
        for (ShardHolder copy : decision.surplus()) {
            var retired =
                    new ShardRetired(new ShardId(chunk, copy.index()), copy.disk(), wallClockMs);
            outputs.add(SHARD_EVENTS.record(key(chunk), retired, wallClockMs));
        }
        for (ShardHolder copy : decision.deletions()) {
            addDeletions(copy.disk(), List.of(new ShardId(chunk, copy.index())), wallClockMs);
        }
    }

    /** Adds the commands that delete shards from a disk, unless deletion is on hold. */
    void addDeletions(DiskId disk, List<ShardId> shards, long atMs) {
        if (isDeletionHeld) {
            return;
        }
        SinkKey key = new SinkKey(SinkKey.BY_KEY, RecordKeys.ofText(disk.value()));
        for (int from = 0; from < shards.size(); from += DeleteShards.SHARDS_MAX) {
            int end = Math.min(shards.size(), from + DeleteShards.SHARDS_MAX);
            var command = new DeleteShards(disk, shards.subList(from, end), atMs);
            outputs.add(DISK_COMMANDS.record(key, command, wallClockMs));
        }
    }

    /**
     * Adds the result of a complete scan of a draining disk.
     *
     * @param shardCount the number of shards without a copy on a remaining disk
     * @param bytes the total size of those shards
     */
    void addDrainProgress(DiskId disk, long epoch, long shardCount, long bytes) {
        var report =
                new ReportDrainProgress(disk, partition, epoch, shardCount, bytes, wallClockMs);
        SinkKey key = new SinkKey(0, RecordKeys.ofText(disk.value()));
        outputs.add(MEMBERSHIP_COMMANDS.record(key, report, wallClockMs));
    }

    private SinkKey key(ChunkId chunk) {
        return new SinkKey(partition, RecordKeys.ofStream(chunk.stream()));
    }
}
