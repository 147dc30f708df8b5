package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.GarbageDecider;
import io.cyxcloud.placement.row.StreamRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link GarbageDecider} to the due streams of one partition in bounded steps. Shard
 * deletions are batched into one command per disk and step.
 */
final class GarbageSweep {
    /** Keeps a step at about 10 ms. A longer step would delay write acknowledgements. */
    private static final int CHUNKS_PER_STEP_MAX = 500;

    private static final int STREAMS_PER_STEP_MAX = 200;

    /** Releasing a pack drops up to thousands of member rows. This many cost as much as a chunk. */
    private static final int ROWS_PER_CHUNK = 4;

    private static final Logger LOG = LoggerFactory.getLogger(GarbageSweep.class);

    private GarbageSweep() {}

    /** Runs one step on the task's thread. Does nothing while log time is unknown. */
    static void step(ChunkTables tables, GarbageDecider decider, ChunkOutputs outputs) {
        if (decider.logMs() <= 0) {
            return;
        }
        Map<DiskId, List<ShardId>> deletions = new TreeMap<>();
        List<ChunkEvent> events = new ArrayList<>();
        int budget = CHUNKS_PER_STEP_MAX;
        for (StreamId stream : tables.due(decider.logMs(), STREAMS_PER_STEP_MAX)) {
            StreamRow row = budget > 0 ? tables.stream(stream) : null;
            if (row == null) {
                continue;
            }
            GarbageDecider.StreamDecision decision = decider.decide(tables, stream, row, budget);
            long droppedBefore = tables.droppedCount();
            tables.replace(stream, row, decision.row());
            budget -=
                    decision.cost()
                            + (int) (tables.droppedCount() - droppedBefore) / ROWS_PER_CHUNK;
            for (ChunkDecision chunk : decision.chunks()) {
                tables.store(chunk);
                events.addAll(chunk.events());
                for (ShardHolder copy : chunk.deletions()) {
                    deletions
                            .computeIfAbsent(copy.disk(), _ -> new ArrayList<>())
                            .add(new ShardId(chunk.chunk(), copy.index()));
                }
            }
        }
        emit(events, outputs);
        deletions.forEach((disk, shards) -> outputs.addDeletions(disk, shards, decider.logMs()));
    }

    /** Emits the events of released and overdue chunks, and logs those without a quorum. */
    static void emit(List<ChunkEvent> events, ChunkOutputs outputs) {
        List<QuorumMissing> alarms = new ArrayList<>();
        for (ChunkEvent event : events) {
            emit(event, outputs);
            if (event instanceof QuorumMissing missing) {
                alarms.add(missing);
            }
        }
        if (!alarms.isEmpty()) {
            LOG.error(
                    "{} committed chunks have too few acknowledged shards in the log; the first, {},"
                            + " has {}. Their QuorumMissing events name them all",
                    alarms.size(),
                    alarms.getFirst().chunk(),
                    alarms.getFirst().storedCount());
        }
    }

    /** A chunk is released once and becomes overdue once, so these event ids are unique. */
    private static void emit(ChunkEvent event, ChunkOutputs outputs) {
        boolean isHealthChange =
                !(event instanceof QuorumMissing || event instanceof ChunkReleased);
        outputs.addEvent(event, isHealthChange ? "overdue/" : "");
    }
}
