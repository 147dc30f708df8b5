package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.error.IngestException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Looks up chunk locations in batches, so that a long read needs few metadata queries. Chunks must
 * be requested in ascending order. Not thread-safe.
 */
final class ChunkLocator {
    /** With 32 MiB chunks, this is one query per 2 GiB and a response of about 64 KiB. */
    private static final int BATCH = 64;

    private final ChunkDirectory directory;
    private final List<StreamManifest> streams;
    private final List<ChunkPlan> plans;
    private final long end;
    private final Map<Integer, ChunkLocation> batch = new HashMap<>();
    private int batchStream = -1;
    private int batchEnd;

    /**
     * Creates a locator for one read.
     *
     * @param end the end of the read (exclusive), counted from the start of the first stream
     */
    ChunkLocator(
            ChunkDirectory directory,
            List<StreamManifest> streams,
            List<ChunkPlan> plans,
            long end) {
        this.directory = directory;
        this.streams = streams;
        this.plans = plans;
        this.end = end;
    }

    /**
     * Returns the location of a chunk.
     *
     * @throws IngestException {@code UNREADABLE} if the event log has no placement for it
     */
    ChunkLocation locate(int streamIndex, int chunk) {
        StreamManifest stream = streams.get(streamIndex);
        if (streamIndex != batchStream || chunk >= batchEnd) {
            int count = Math.min(BATCH, lastChunk(streamIndex) - chunk + 1);
            batch.clear();
            batchStream = streamIndex;
            batchEnd = chunk + count;
            directory
                    .locate(stream.stream(), chunk, count)
                    .forEach(found -> batch.put(found.chunk().position(), found));
        }
        ChunkLocation location = batch.get(chunk);
        if (location == null) {
            throw new IngestException(
                    IngestException.Kind.UNREADABLE,
                    "chunk %d of %s has no placement in the event log"
                            .formatted(chunk, stream.stream()));
        }
        return location;
    }

    /** Returns the last chunk of the stream that the read touches. */
    private int lastChunk(int streamIndex) {
        long before = 0;
        for (int i = 0; i < streamIndex; i++) {
            before += plans.get(i).lengthBytes();
        }
        ChunkPlan plan = plans.get(streamIndex);
        return (int) plan.sizes().indexOf(Math.min(end - before, plan.lengthBytes()) - 1);
    }
}
