package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * Looks up shards in the index and reads them. Thread-safe.
 */
final class ShardReader {
    private final SegmentFiles files;
    private final ShardIndex index;
    private final LongConsumer onSuspectSegment;
    private final LatencyWindow latencies = new LatencyWindow();

    /**
 * Creates a reader.
 * @param onSuspectSegment receives each segment on which a read fails with a media error
 */
    ShardReader(SegmentFiles files, ShardIndex index, LongConsumer onSuspectSegment) {
        this.files = files;
        this.index = index;
        this.onSuspectSegment = onSuspectSegment;
    }

    LatencyWindow latencies() {
        return latencies;
    }

    /**
 * Implements {@link ShardEngine#read}.
 */
    ShardSlice read(ShardId id, int offset, int lengthBytes) {
        long startNanos = System.nanoTime();
        IndexEntry entry = find(id);
        while (true) {
            try {
                ShardSlice slice = read(id, entry, offset, lengthBytes);
                latencies.record(System.nanoTime() - startNanos);
                return slice;
            } catch (ShardException e) {
                IndexEntry now = find(id);
                if (now.equals(entry)) {
                    throw e;
                }
                entry = now; // Compaction moved the shard concurrently.
            }
        }
    }

    private IndexEntry find(ShardId id) {
        return index.find(id)
                .orElseThrow(() -> new ShardException(ShardFailure.NOT_FOUND, id.toString()));
    }

    private ShardSlice read(ShardId id, IndexEntry entry, int offset, int lengthBytes) {
        if (offset < 0 || lengthBytes < 0 || offset > entry.sizeBytes() - (long) lengthBytes) {
            throw new ShardException(
                    ShardFailure.REJECTED, "invalid range " + offset + "+" + lengthBytes + " of " + id);
        }
        try {
            return RecordReader.read(files, id, entry, offset, lengthBytes);
        } catch (ShardException e) {
            if (e.getCause() instanceof IOException cause && DiskErrors.isMediaError(cause)) {
                onSuspectSegment.accept(entry.position().segment());
            }
            throw e;
        }
    }
}
