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
            if (!chunk.released() && isNeeded(key)) {
                tally.addUnplaced();
            }
        } else if (!isDeleted(key, chunk)) {
            // QuorumWatch waits anew after a restart, and status must not be healthy meanwhile.
            boolean isOverdue =
                    ChunkHealthEvaluator.awaitsQuorum(chunk)
                            && nowMs - shape.placedMs() >= QuorumWatch.ACKNOWLEDGEMENT_MS_MAX
                            && isNeeded(key);
            tally.add(isOverdue ? ChunkFold.evaluateOverdue(chunk) : chunk, status.unavailable());
        }
    }

    private boolean isNeeded(Bytes key) {
        StreamId stream = ChunkKeys.chunkStream(key);
        return status.isNeeded(
                new ChunkId(stream, ChunkKeys.chunkIndex(key)),
                rows.find(ChunkTables.STREAM, ChunkKeys.stream(stream)));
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
