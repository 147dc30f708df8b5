package io.cyxcloud.ingest.pack;

import static io.cyxcloud.ingest.core.ChunkPlan.SEGMENT_BYTES;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.read.ChunkPieces;
import io.cyxcloud.ingest.read.ChunkReader;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One read of a packed body. It tries the expected disks first, and looks up the pack's location
 * only if they fail or are slow. Not thread-safe.
 */
final class EntryRead implements ChunkReader.Verifier<ByteBuf> {
    /** The most plaintext that a slow client holds outside the memory budget, as for streams. */
    private static final int SLICE_BYTES = 4 * SEGMENT_BYTES;

    private final PackDependencies parts;
    private final ChunkDirectory directory;
    private final ObjectBody.Packed body;

    private final EntryCipher cipher;
    private @Nullable ChunkLocation location;
    private int from;
    private int to;

    EntryRead(
            PackDependencies parts, ChunkDirectory directory, ObjectBody.Packed body, DataKey key) {
        this.parts = parts;
        this.directory = directory;
        this.body = body;
        this.cipher = new EntryCipher(key, body.key(), Math.toIntExact(body.lengthBytes()));
    }

    /** Writes plaintext bytes {@code start} to {@code end} (exclusive) to the sink. */
    void run(int start, int end, BodySink sink) throws IOException {
        try (ByteBudget.Lease spare =
                end - start > SLICE_BYTES
                        ? parts.workspace().budget().tryAcquireSpare(end - start)
                        : null) {
            boolean atOnce = spare != null || end - start <= SLICE_BYTES;
            for (from = start; from < end; from = to) {
                to = atOnce ? end : Math.min(end, from - from % SEGMENT_BYTES + SLICE_BYTES);
                sink.write(fetch());
            }
        }
    }

    private ByteBuf fetch() throws IOException {
        int offset = body.offsetBytes() + ChunkGeometry.encryptedFrom(from);
        int length = cipher.encryptedBytes(from, to);
        if (location == null) {
            PackDisks.Guess<DiskInfo> guess = parts.disks().expected(body.pack(), body.shape());
            ByteBuf plain =
                    guess == null
                            ? null
                            : parts.reader()
                                    .tryRead(
                                            guess.chunk(),
                                            guess.disks(),
                                            guess.shardSizeBytes(),
                                            offset,
                                            length,
                                            this);
            if (plain != null) {
                return plain;
            }
            location = locate();
        }
        try {
            return parts.reader().read(location, offset, length, this);
        } catch (IngestException e) {
            ChunkLocation current =
                    e.kind() == IngestException.Kind.UNREADABLE ? locate() : location;
            if (current.chunk().equals(location.chunk())) {
                throw e;
            }
            location = current; // The pack was re-encoded since it was located.
            return parts.reader().read(current, offset, length, this);
        }
    }

    private ChunkLocation locate() {
        List<ChunkLocation> found = directory.locate(body.pack(), 0, 1);
        if (found.isEmpty()) {
            throw new IngestException(
                    IngestException.Kind.UNREADABLE,
                    "pack " + body.pack() + " has no placement in the event log");
        }
        parts.disks().record(found.getFirst());
        return found.getFirst();
    }

    @Override
    public @Nullable ByteBuf verify(ChunkPieces bytes) {
        ByteBuf plain = parts.workspace().buffer(to - from);
        try {
            return cipher.decrypt(bytes, from, to, plain) ? plain.retain() : null;
        } finally {
            plain.release();
        }
    }
}
