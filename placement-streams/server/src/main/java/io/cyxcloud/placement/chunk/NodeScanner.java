package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent.NodesDown;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkDecider;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.chunk.core.UnavailableNodes;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.row.NodesDownRow;
import io.cyxcloud.placement.row.ScanCursorRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the down and draining nodes as one chunk partition knows them, and scans the chunks that
 * those nodes hold.
 *
 * <p>When a node goes down, returns or starts draining, every chunk that names it is visited in
 * stream and chunk order, in bounded steps. The scan position is stored, so a scan resumes after a
 * restart. The wall clock only schedules the steps. The result of a visit depends on the chunk's
 * row and the nodes unavailable at that time, so the rows after all scans end do not depend on
 * where the scans paused. A chunk that is placed or acknowledged during a scan is evaluated against
 * the same nodes, so the scan may miss it safely.
 *
 * <p>The chunks of a draining node are scanned repeatedly. Each scan counts the shards that existed
 * only on that node when they were visited.
 *
 * <p>Confined to the task's thread, except for {@link #unavailable}.
 */
final class NodeScanner {
    private static final int STREAMS_PER_LOOKUP_MAX = 100;

    /**
     * The pause between the end of all scans and the next count of draining nodes, about two
     * seconds.
     */
    private static final int STEPS_BETWEEN_COUNTS = 20;

    /** The running count of a scan that started at the first stream. */
    private static final class DrainCount {
        long shardCount;
        long bytes;
    }

    private final ChunkTables tables;
    private final int chunksPerStepMax;
    private final NavigableMap<NodeId, ScanCursorRow> scans;
    private final Map<NodeId, DrainCount> counts = new HashMap<>();
    private NodesDownRow row;
    private volatile UnavailableNodes unavailable;
    private int budget;
    private int stepsToCount = STEPS_BETWEEN_COUNTS;

    NodeScanner(ChunkTables tables, int chunksPerStepMax) {
        this.tables = tables;
        this.chunksPerStepMax = chunksPerStepMax;
        this.scans = tables.scans();
        this.row = tables.down();
        this.unavailable = unavailable(row);
    }

    UnavailableNodes unavailable() {
        return unavailable;
    }

    /** Returns whether a scan is in progress or a node is draining. */
    boolean hasWork() {
        return !scans.isEmpty() || !unavailable.draining().isEmpty();
    }

    /**
     * Applies a NodesDown event unless it is outdated, and restarts the scan of every node whose
     * state changed.
     */
    void apply(NodesDown nodesDown) {
        if (nodesDown.epoch() <= row.epoch()) {
            return;
        }
        UnavailableNodes before = unavailable;
        row = new NodesDownRow(nodesDown.epoch(), nodesDown.nodes(), nodesDown.draining());
        unavailable = unavailable(row);
        tables.putDown(row);
        counts.clear(); // Running counts are based on the previous event.
        for (NodeId node : unavailable.changedSince(before)) {
            scans.put(node, ScanCursorRow.START);
            tables.putScan(node, ScanCursorRow.START);
            startCount(node);
        }
    }

    /** Advances the scans by one step. */
    void step(ChunkDecider decider, ChunkOutputs outputs) {
        if (scans.isEmpty() && --stepsToCount <= 0) {
            stepsToCount = STEPS_BETWEEN_COUNTS;
            for (NodeId node : unavailable.draining()) {
                scans.put(node, ScanCursorRow.START);
                startCount(node);
            }
        }
        budget = chunksPerStepMax;
        for (Map.Entry<NodeId, ScanCursorRow> scan : List.copyOf(scans.entrySet())) {
            if (budget > 0) {
                scan(scan.getKey(), scan.getValue(), decider, outputs);
            }
        }
    }

    private void startCount(NodeId node) {
        if (unavailable.draining().contains(node)) {
            counts.put(node, new DrainCount());
        }
    }

    private void scan(NodeId node, ScanCursorRow from, ChunkDecider decider, ChunkOutputs outputs) {
        ScanCursorRow at = from;
        boolean more = true;
        while (more) {
            List<StreamId> streams = tables.streamsOn(node, at.stream(), STREAMS_PER_LOOKUP_MAX);
            more = streams.size() == STREAMS_PER_LOOKUP_MAX;
            for (StreamId stream : streams) {
                int first = stream.equals(at.stream()) ? at.chunk() : 0;
                if (first == 0 && decider.logMs() > 0 && unavailable.isStable(node)) {
                    onNodeReturned(stream, decider.logMs());
                }
                at = new ScanCursorRow(stream, visit(node, stream, first, decider, outputs));
                if (budget <= 0) {
                    scans.put(node, at);
                    tables.putScan(node, at);
                    return;
                }
            }
        }
        scans.remove(node);
        tables.dropScan(node);
        DrainCount count = counts.remove(node);
        if (count != null) {
            outputs.addDrainProgress(node, row.epoch(), count.shardCount, count.bytes);
        }
    }

    /**
     * Visits a stream's chunks within the step's budget, and returns the chunk index at which to
     * resume.
     */
    private int visit(
            NodeId node, StreamId stream, int first, ChunkDecider decider, ChunkOutputs outputs) {
        int countMax = budget;
        String idPrefix = Topics.CLUSTER_MAP.baseName() + "/" + row.epoch() + "/";
        DrainCount count = counts.get(node);
        List<ChunkState.Chunk> chunks = tables.chunks(stream, first, countMax);
        for (ChunkState.Chunk chunk : chunks) {
            ChunkDecision decision =
                    decider.revisit(new ChunkId(stream, chunk.index()), chunk.row());
            tables.store(decision);
            outputs.addCopyChanges(decision);
            // Emitted at most once per epoch, because the row records the last emitted health.
            decision.events().forEach(event -> outputs.addEvent(event, idPrefix));
            if (count != null) {
                add(count, node, chunk.row());
            }
        }
        budget -= Math.max(1, chunks.size());
        return chunks.size() == countMax
                ? chunks.getLast().index() + 1
                : ScanCursorRow.END_OF_STREAM;
    }

    private void add(DrainCount count, NodeId node, ChunkRow chunk) {
        int needed = ChunkHealthEvaluator.dependentShardCount(chunk, node, unavailable);
        @Nullable ChunkShape shape = chunk.shape();
        if (needed > 0 && shape != null) {
            count.shardCount += needed;
            count.bytes += (long) needed * shape.shardSizeBytes();
        }
    }

    private void onNodeReturned(StreamId stream, long nowMs) {
        StreamRow before = tables.stream(stream);
        if (before != null) {
            tables.replace(stream, before, StreamFold.nodeReturned(before, nowMs));
        }
    }

    private static UnavailableNodes unavailable(NodesDownRow row) {
        return new UnavailableNodes(Set.copyOf(row.nodes()), Set.copyOf(row.draining()));
    }
}
