package io.cyxcloud.placement.streams;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.DownRow;
import io.cyxcloud.events.state.FoldedRow;
import io.cyxcloud.events.state.StreamRow;
import io.cyxcloud.events.state.WalkRow;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.StreamId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the chunks and streams of one partition in {@link Rows}, with stream indexes by due time and by node.
 */
final class ChunkTables {
    private static final AvroCodec<StreamRow> STREAM = AvroCodec.strict(StreamRow.class);
    private static final AvroCodec<DownRow> DOWN = AvroCodec.strict(DownRow.class);
    private static final AvroCodec<WalkRow> WALK = AvroCodec.strict(WalkRow.class);
    private static final AvroCodec<FoldedRow> FOLDED = AvroCodec.strict(FoldedRow.class);

    /**
 * A chunk's index in its stream, and its row.
 */
    record Chunk(int index, ChunkRow row) {}

    private final Rows rows;

    /**
 * A lower bound on all due times. Scans start here to avoid skipping the same deleted entries repeatedly.
 */
    private long dueFromMs;

    ChunkTables(Rows rows) {
        this.rows = rows;
    }

    @Nullable ChunkRow chunk(ChunkId chunk) {
        return rows.find(ChunkView.CHUNK, key(chunk));
    }

    /**
 * Writes the row, or deletes it if the chunk is released and no node holds any of its shards.
 */
    void put(ChunkId chunk, ChunkRow row) {
        if (row.released() && row.holders().isEmpty()) {
            rows.drop(key(chunk));
        } else {
            rows.put(ChunkView.CHUNK, key(chunk), row);
        }
    }

    /**
 * Returns up to {@code countMax} chunks of a stream, starting at index {@code first}.
 */
    List<Chunk> chunks(StreamId stream, int first, int countMax) {
        List<Chunk> found = new ArrayList<>();
        rows.scan(
                StoreKeys.chunk(stream, first),
                StoreKeys.after(StoreKeys.chunks(stream)),
                (key, row) -> {
                    found.add(new Chunk(StoreKeys.chunkIndex(key), ChunkView.CHUNK.decode(row)));
                    return found.size() < countMax;
                });
        return found;
    }

    boolean hasChunks(StreamId stream) {
        return !rows.isEmpty(StoreKeys.chunks(stream));
    }

    @Nullable StreamRow stream(StreamId stream) {
        return rows.find(STREAM, StoreKeys.stream(stream));
    }

    /**
 * Writes the changes to a stream's row and updates the due-time and node indexes.
 */
    void replace(StreamId stream, @Nullable StreamRow before, @Nullable StreamRow after) {
        long dueBefore = before == null ? 0 : before.dueMs();
        long dueAfter = after == null ? 0 : after.dueMs();
        if (dueBefore != dueAfter) {
            if (dueBefore > 0) {
                rows.drop(StoreKeys.due(dueBefore, stream));
            }
            if (dueAfter > 0) {
                rows.mark(StoreKeys.due(dueAfter, stream));
                dueFromMs = Math.min(dueFromMs, dueAfter);
            }
        }
        List<NodeId> nodesBefore = before == null ? List.of() : before.nodes();
        List<NodeId> nodesAfter = after == null ? List.of() : after.nodes();
        if (!nodesBefore.equals(nodesAfter)) {
            without(nodesBefore, nodesAfter)
                    .forEach(node -> rows.drop(StoreKeys.held(node, stream)));
            without(nodesAfter, nodesBefore)
                    .forEach(node -> rows.mark(StoreKeys.held(node, stream)));
        }
        if (after == null) {
            rows.drop(StoreKeys.stream(stream));
        } else if (!after.equals(before)) {
            rows.put(STREAM, StoreKeys.stream(stream), after);
        }
    }

    /**
 * Returns false if {@link #due} is known to find nothing, or if {@code nowMs} is 0 (unknown).
 */
    boolean mayHaveDue(long nowMs) {
        return nowMs > 0 && dueFromMs <= nowMs;
    }

    /**
 * Returns the streams that are due at {@code nowMs}, most overdue first.
 */
    List<StreamId> due(long nowMs, int countMax) {
        List<StreamId> due = new ArrayList<>();
        rows.scan(
                StoreKeys.dueBefore(dueFromMs),
                StoreKeys.dueBefore(nowMs + 1),
                (key, _) -> {
                    if (due.isEmpty()) {
                        dueFromMs = StoreKeys.dueMs(key);
                    }
                    due.add(StoreKeys.dueStream(key));
                    return due.size() < countMax;
                });
        if (due.isEmpty()) {
            dueFromMs = Math.max(dueFromMs, nowMs + 1);
        }
        return due;
    }

    /**
 * Returns the streams with shards on a node, starting at {@code first}, in unsigned id order.
 */
    List<StreamId> held(NodeId node, StreamId first, int countMax) {
        List<StreamId> held = new ArrayList<>();
        rows.scan(
                StoreKeys.held(node, first),
                StoreKeys.after(StoreKeys.heldBy(node)),
                (key, _) -> {
                    held.add(StoreKeys.heldStream(key));
                    return held.size() < countMax;
                });
        return held;
    }

    DownRow down() {
        DownRow row = rows.find(DOWN, StoreKeys.nodesDown());
        return row == null ? DownRow.NONE : row;
    }

    void putDown(DownRow row) {
        rows.put(DOWN, StoreKeys.nodesDown(), row);
    }

    /**
 * Returns the unfinished scans by node.
 */
    NavigableMap<NodeId, WalkRow> walks() {
        NavigableMap<NodeId, WalkRow> walks = new TreeMap<>();
        Bytes table = StoreKeys.table('w');
        rows.scan(
                table,
                StoreKeys.after(table),
                (key, row) -> {
                    walks.put(StoreKeys.walkNode(key), WALK.decode(row));
                    return true;
                });
        return walks;
    }

    void putWalk(NodeId node, WalkRow row) {
        rows.put(WALK, StoreKeys.walk(node), row);
    }

    void dropWalk(NodeId node) {
        rows.drop(StoreKeys.walk(node));
    }

    @Nullable FoldedRow folded(int objectPartition) {
        return rows.find(FOLDED, StoreKeys.folded(objectPartition));
    }

    void putFolded(int objectPartition, FoldedRow row) {
        rows.put(FOLDED, StoreKeys.folded(objectPartition), row);
    }

    private static List<NodeId> without(List<NodeId> nodes, List<NodeId> others) {
        Set<NodeId> left = new LinkedHashSet<>(nodes);
        left.removeAll(new HashSet<>(others));
        return List.copyOf(left);
    }

    private static Bytes key(ChunkId chunk) {
        return StoreKeys.chunk(chunk.stream(), chunk.index());
    }
}
