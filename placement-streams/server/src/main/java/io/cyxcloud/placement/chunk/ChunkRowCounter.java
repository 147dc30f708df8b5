package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.chunk.core.ChunkFold;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.runtime.CachedRowCounter;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;

/**
 * Counts chunk rows by health. Each row is evaluated against the disks that are unavailable when it
 * is visited.
 */
final class ChunkRowCounter implements CachedRowCounter.Tally<List<ChunkCount>> {
    /** The acknowledgements of a running write reach the log within this time. */
    private static final long ACKNOWLEDGEMENT_MS_MAX = 10_000;

    private final long nowMs = System.currentTimeMillis();
    private final ChunkTally tally;
    private final Rows rows;
    private final ChunkStatus status;

    ChunkRowCounter(Rows rows, ChunkStatus status, List<DiskInfo> disks) {
        this.tally = new ChunkTally(disks);
        this.rows = rows;
        this.status = status;
    }

    @Override
    public void add(Bytes key, byte[] row) {
        ChunkRow chunk = ChunkView.CHUNK.decode(row);
        ChunkShape shape = chunk.shape();
        if (shape == null) {
            if (!chunk.released() && isCommitted(key)) {
                tally.addUnplaced();
            }
        } else if (!isDeleted(key, chunk)) {
            // After a crash that destroyed its disks, the log may lack a chunk's acknowledgements.
            // It is no write in flight, although the fold declares that only later.
            boolean isOverdue =
                    !ChunkHealthEvaluator.hasQuorum(chunk)
                            && nowMs - shape.placedMs() >= ACKNOWLEDGEMENT_MS_MAX
                            && isCommitted(key);
            tally.add(isOverdue ? ChunkFold.evaluateOverdue(chunk) : chunk, status.unavailable());
        }
    }

    /** Returns whether a version that can still be read needs the chunk. */
    private boolean isCommitted(Bytes key) {
        StreamId id = ChunkKeys.chunkStream(key);
        StreamRow stream = rows.find(ChunkTables.STREAM, ChunkKeys.stream(id));
        if (stream == null || stream.phase() != StreamPhase.KEPT || status.isGarbage(stream)) {
            return false;
        }
        int first = ChunkId.of(id, stream.generations().current(), 0).index();
        int index = ChunkKeys.chunkIndex(key);
        return !stream.sources().isEmpty() && index >= first && index < first + stream.chunkCount();
    }

    /** A replay folds the deletions of shards before garbage collection releases them again. */
    private boolean isDeleted(Bytes key, ChunkRow chunk) {
        if (chunk.holders().stream().noneMatch(holder -> holder.state() == ShardState.GONE)) {
            return false;
        }
        StreamRow stream =
                rows.find(ChunkTables.STREAM, ChunkKeys.stream(ChunkKeys.chunkStream(key)));
        return stream != null && status.isGarbage(stream);
    }

    @Override
    public List<ChunkCount> counts() {
        return tally.counts();
    }
}
