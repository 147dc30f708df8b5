package io.cyxcloud.placement.streams;

import io.cyxcloud.events.chunk.StreamEvent.NodesDown;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.ChunkShape;
import io.cyxcloud.events.state.DownRow;
import io.cyxcloud.events.state.StreamRow;
import io.cyxcloud.events.state.WalkRow;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.core.chunk.ChunkCensus;
import io.cyxcloud.placement.core.chunk.NodesAway;
import io.cyxcloud.placement.core.chunk.StreamFold;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the down and draining nodes as one chunk partition knows them, and scans the chunks that those nodes hold.
 * 
 * <p>When a node goes down, returns or starts draining, every chunk that names it is visited in stream and chunk order, in bounded steps. The scan position is stored, so a scan resumes after a restart. The wall clock only schedules the steps. The result of a visit depends on the chunk's row and the nodes unavailable at that time, so the rows after all scans end do not depend on where the scans paused. A chunk that is placed or acknowledged during a scan is evaluated against the same nodes, so the scan may miss it safely.
 * 
 * <p>The chunks of a draining node are scanned repeatedly. Each scan counts the shards that existed only on that node when they were visited.
 * 
 * <p>Confined to the task's thread, except for {@link #away}.
 */
final class DownNodes {
    private static final int STREAMS_PER_LOOK_MAX = 100;

    /**
 * The pause between the end of all scans and the next count of draining nodes, about two seconds.
 */
    private static final int STEPS_BETWEEN_COUNTS = 20;

    /**
 * Receives the results of scans.
 */
    interface Eye {
        /**
 * Re-evaluates a chunk and emits any changes.
 */
        void look(ChunkId chunk, ChunkRow row);

        /**
 * Receives the result of a complete scan of a draining node.
 * @param shardCount the number of shards without a copy on a remaining node
 * @param bytes the total size of those shards
 */
        void counted(NodeId node, long shardCount, long bytes);
    }

    /**
 * The running count of a scan that started at the first stream.
 */
    private static final class Count {
        long shardCount;
        long bytes;
    }

    private final ChunkTables tables;
    private final int chunksPerStepMax;
    private final NavigableMap<NodeId, WalkRow> walks;
    private final Map<NodeId, Count> counts = new HashMap<>();
    private DownRow row;
    private volatile NodesAway away;
    private int budget;
    private int stepsToCount = STEPS_BETWEEN_COUNTS;

    DownNodes(ChunkTables tables, int chunksPerStepMax) {
        this.tables = tables;
        this.chunksPerStepMax = chunksPerStepMax;
        this.walks = tables.walks();
        this.row = tables.down();
        this.away = away(row);
    }

    NodesAway away() {
        return away;
    }

    /**
 * Returns the cluster map epoch of the latest NodesDown event, or 0 before the first.
 */
    long epoch() {
        return row.epoch();
    }

    /**
 * Returns whether a scan is in progress or a node is draining.
 */
    boolean hasWalks() {
        return !walks.isEmpty() || !away.leaving().isEmpty();
    }

    /**
 * Applies a NodesDown event unless it is outdated, and restarts the scan of every node whose state changed.
 */
    void apply(NodesDown said) {
        if (said.epoch() <= row.epoch()) {
            return;
        }
        NodesAway before = away;
        row = new DownRow(said.epoch(), said.nodes(), said.leaving());
        away = away(row);
        tables.putDown(row);
        counts.clear(); // Running counts are based on the previous event.
        Set<NodeId> named = new HashSet<>(before.down());
        named.addAll(before.leaving());
        named.addAll(said.nodes());
        named.addAll(said.leaving());
        for (NodeId node : named) {
            if (away.differsFor(node, before)) {
                walks.put(node, WalkRow.START);
                tables.putWalk(node, WalkRow.START);
                count(node);
            }
        }
    }

    /**
 * Advances the scans by one step.
 * @param nowMs log time, or 0 if unknown
 */
    void step(Eye eye, long nowMs) {
        if (walks.isEmpty() && --stepsToCount <= 0) {
            stepsToCount = STEPS_BETWEEN_COUNTS;
            for (NodeId node : away.leaving()) {
                walks.put(node, WalkRow.START);
                count(node);
            }
        }
        budget = chunksPerStepMax;
        for (Map.Entry<NodeId, WalkRow> walk : List.copyOf(walks.entrySet())) {
            if (budget > 0) {
                walk(walk.getKey(), walk.getValue(), eye, nowMs);
            }
        }
    }

    private void count(NodeId node) {
        if (away.leaving().contains(node)) {
            counts.put(node, new Count());
        }
    }

    private void walk(NodeId node, WalkRow from, Eye eye, long nowMs) {
        WalkRow at = from;
        boolean more = true;
        while (more) {
            List<StreamId> streams = tables.held(node, at.stream(), STREAMS_PER_LOOK_MAX);
            more = streams.size() == STREAMS_PER_LOOK_MAX;
            for (StreamId stream : streams) {
                int first = stream.equals(at.stream()) ? at.chunk() : 0;
                if (first == 0 && nowMs > 0 && isBack(node)) {
                    returned(stream, nowMs);
                }
                at = new WalkRow(stream, look(node, stream, first, eye));
                if (budget <= 0) {
                    walks.put(node, at);
                    tables.putWalk(node, at);
                    return;
                }
            }
        }
        walks.remove(node);
        tables.dropWalk(node);
        Count count = counts.remove(node);
        if (count != null) {
            eye.counted(node, count.shardCount, count.bytes);
        }
    }

    /**
 * Visits a stream's chunks within the step's budget, and returns the chunk index at which to resume.
 */
    private int look(NodeId node, StreamId stream, int first, Eye eye) {
        int countMax = budget;
        Count count = counts.get(node);
        List<ChunkTables.Chunk> chunks = tables.chunks(stream, first, countMax);
        for (ChunkTables.Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            eye.look(id, chunk.row());
            if (count != null) {
                add(count, node, chunk.row());
            }
        }
        budget -= Math.max(1, chunks.size());
        return chunks.size() == countMax ? chunks.getLast().index() + 1 : WalkRow.NO_MORE;
    }

    private void add(Count count, NodeId node, ChunkRow chunk) {
        int needed = ChunkCensus.needed(chunk, node, away);
        @Nullable ChunkShape shape = chunk.shape();
        if (needed > 0 && shape != null) {
            count.shardCount += needed;
            count.bytes += (long) needed * shape.shardSizeBytes();
        }
    }

    /**
 * Returns whether the node is neither down nor draining.
 */
    private boolean isBack(NodeId node) {
        return !away.down().contains(node) && !away.leaving().contains(node);
    }

    private void returned(StreamId stream, long nowMs) {
        StreamRow before = tables.stream(stream);
        if (before != null) {
            tables.replace(stream, before, StreamFold.nodeReturned(before, nowMs));
        }
    }

    private static NodesAway away(DownRow row) {
        return new NodesAway(Set.copyOf(row.nodes()), Set.copyOf(row.leaving()));
    }
}
