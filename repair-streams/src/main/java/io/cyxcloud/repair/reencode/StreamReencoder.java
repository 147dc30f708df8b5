package io.cyxcloud.repair.reencode;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ReencodingEnded;
import io.cyxcloud.events.chunk.PlacementEvent.ReencodingStarted;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.rebuild.ChunkReencoder;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunks;
import io.cyxcloud.placement.api.query.MetadataResponse.GenerationsResponse;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Re-encodes one stream: it claims a generation, copies every chunk into it, and completes it.
 * After a crash or a lost claim the current generation is untouched, and the next claim deletes the
 * partial one. Calls block. Thread-safe.
 */
public final class StreamReencoder {
    /** Decides whether and how fast a stream is copied. */
    public interface Admission {
        /** Reserves space for this much data, or returns false if the disks have too little. */
        boolean reserveSpace(long dataBytes);

        /** Blocks until the budget allows a chunk of this size. */
        void awaitBudget(int dataBytes) throws InterruptedException;
    }

    private final Metadata metadata;
    private final ChunkReencoder chunks;
    private final DataPathLog log;
    private final long keepOldMs;

    /**
     * Creates a re-encoder.
     *
     * @param keepOldMs how long replaced shards are kept
     */
    public StreamReencoder(
            Metadata metadata, ChunkReencoder chunks, DataPathLog log, long keepOldMs) {
        this.metadata = metadata;
        this.chunks = chunks;
        this.log = log;
        this.keepOldMs = keepOldMs;
    }

    /**
     * Stores a stream with the target's scheme. If it has that scheme already, this only abandons
     * any unfinished generation.
     *
     * @return whether it stored the stream again; false if the stream is uncommitted or deleted,
     *     there is no space, another writer has claimed it, or the log was recovered
     * @throws RuntimeException if the disks, the metadata or the log fail
     */
    public boolean reencode(StreamId stream, StorageClass target, Admission admission)
            throws InterruptedException, InterruptedIOException {
        GenerationsResponse state = metadata.generations(stream);
        List<ChunkLocation> from = locate(stream, state);
        if (from.isEmpty()
                || !admission.reserveSpace(
                        from.stream().mapToLong(ChunkLocation::lengthBytes).sum())) {
            return false;
        }
        // A claim deletes other generations. After a restore of an old log, one may be the only
        // copy.
        chunks.requireReadable(from.getFirst(), state.pack());
        int generation = state.unused();
        long claim = ThreadLocalRandom.current().nextLong() | 1;
        append(new ReencodingStarted(stream, generation, claim, metadata.logMs()));
        GenerationsResponse claimed = metadata.generations(stream);
        if (claimed.claim() != claim) {
            return false;
        }
        try {
            if (claimed.current() != state.current()
                    || from.stream().allMatch(chunk -> chunk.scheme().equals(target.scheme()))) {
                append(abandoned(stream, generation));
                return false;
            }
            for (ChunkLocation chunk : from) {
                admission.awaitBudget(chunk.lengthBytes());
                ChunkId to = ChunkId.of(stream, generation, chunk.chunk().position());
                chunks.copy(chunk, state.pack(), to, target);
            }
        } catch (InterruptedException | InterruptedIOException | RuntimeException e) {
            boolean interrupted = Thread.interrupted(); // It would fail the append.
            var _ = log.append(abandoned(stream, generation));
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            throw e;
        }
        append(new ReencodingEnded(stream, generation, true, metadata.logMs(), keepOldMs));
        return metadata.generations(stream).current() == generation;
    }

    /** Returns all current chunks, or none if they are not all known. */
    private List<ChunkLocation> locate(StreamId stream, GenerationsResponse state) {
        List<ChunkLocation> found = new ArrayList<>();
        for (int first = 0; first < state.chunkCount(); first += FindChunks.CHUNKS_MAX) {
            int count = Math.min(FindChunks.CHUNKS_MAX, state.chunkCount() - first);
            found.addAll(metadata.chunks(stream, first, count));
        }
        found.removeIf(chunk -> chunk.chunk().generation() != state.current());
        return found.size() == state.chunkCount() ? found : List.of();
    }

    private ReencodingEnded abandoned(StreamId stream, int generation) {
        return new ReencodingEnded(stream, generation, false, metadata.logMs(), 0);
    }

    private void append(PlacementEvent event) throws InterruptedException {
        try {
            var _ = log.append(event).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot append " + event, e.getCause());
        }
    }
}
