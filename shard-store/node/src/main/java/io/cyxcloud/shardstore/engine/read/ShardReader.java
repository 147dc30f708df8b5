package io.cyxcloud.shardstore.engine.read;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.DiskErrors;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import java.io.IOException;
import java.util.function.LongConsumer;

/** Looks up shards in the index and reads them. Thread-safe. */
public final class ShardReader {
    private final SegmentFiles files;
    private final ShardIndex index;
    private final LongConsumer onSuspectSegment;
    private final LatencyWindow latencies = new LatencyWindow();

    /**
     * Creates a reader.
     *
     * @param onSuspectSegment receives each segment on which a read fails with a media error
     */
    public ShardReader(SegmentFiles files, ShardIndex index, LongConsumer onSuspectSegment) {
        this.files = files;
        this.index = index;
        this.onSuspectSegment = onSuspectSegment;
    }

    public LatencyWindow latencies() {
        return latencies;
    }

    /** Implements {@link io.cyxcloud.shardstore.engine.ShardEngine#read}. */
    public ShardSlice read(ShardId id, int offset, int lengthBytes) {
        long startNanos = System.nanoTime();
        IndexEntry entry = find(id);
        while (true) {
            try {
                ShardSlice slice = read(id, entry, offset, lengthBytes);
                latencies.record(System.nanoTime() - startNanos);
                return slice;
            } catch (ShardException e) {
                markIfSuspect(entry, e);
                entry = findMoved(id, entry, e);
            }
        }
    }

    /** Implements {@link io.cyxcloud.shardstore.engine.ShardEngine#verify}. */
    public ShardStat verify(ShardId id) {
        IndexEntry entry = find(id);
        while (true) {
            try {
                RecordReader.verify(files, id, entry);
                return new ShardStat(entry.sizeBytes(), entry.blake3());
            } catch (ShardException e) {
                markIfSuspect(entry, e);
                entry = findMoved(id, entry, e);
            }
        }
    }

    /** Returns the new entry if compaction moved the shard concurrently, or else rethrows. */
    private IndexEntry findMoved(ShardId id, IndexEntry entry, ShardException failure) {
        IndexEntry now = find(id);
        if (now.equals(entry)) {
            throw failure;
        }
        return now;
    }

    private void markIfSuspect(IndexEntry entry, ShardException failure) {
        if (failure.getCause() instanceof IOException cause && DiskErrors.isMediaError(cause)) {
            onSuspectSegment.accept(entry.position().segment());
        }
    }

    private IndexEntry find(ShardId id) {
        return index.find(id)
                .orElseThrow(() -> new ShardException(ShardFailure.NOT_FOUND, id.toString()));
    }

    private ShardSlice read(ShardId id, IndexEntry entry, int offset, int lengthBytes) {
        if (offset < 0 || lengthBytes < 0 || offset > entry.sizeBytes() - (long) lengthBytes) {
            throw new ShardException(
                    ShardFailure.REJECTED,
                    "invalid range " + offset + "+" + lengthBytes + " of " + id);
        }
        return RecordReader.read(files, id, entry, offset, lengthBytes);
    }
}
