package io.cyxcloud.s3;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamRange;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** An in-memory data path with 64 KiB chunks and failure injection. */
final class MemoryStreams implements StreamWriter, StreamReader {
    private static final int CHUNK_BYTES = 64 << 10;

    private final Map<StreamId, List<byte[]>> streams = new ConcurrentHashMap<>();
    private volatile IngestException.@Nullable Kind writeFailure;
    private volatile boolean readsFailAfterFirstChunk;
    private volatile boolean readsFail;

    void failWrites(IngestException.@Nullable Kind kind) {
        writeFailure = kind;
    }

    void failReads(boolean fail) {
        readsFail = fail;
    }

    void failReadsAfterFirstChunk(boolean fail) {
        readsFailAfterFirstChunk = fail;
    }

    /** Ignores the key and stores plaintext. {@code DataPathTest} covers encryption. */
    @Override
    public MemoryStreams with(KeyChoice choice) {
        return this;
    }

    @Override
    public WrappedKey rewrap(WrappedKey key) {
        return key;
    }

    @Override
    public void requireWritable(StorageClass storageClass) {
        IngestException.Kind kind = writeFailure;
        if (kind != null) {
            throw new IngestException(kind, "writes fail in this test");
        }
    }

    @Override
    public StreamManifest write(
            StreamId stream, StorageClass storageClass, BodySource body, long lengthBytes)
            throws IOException {
        requireWritable(storageClass);
        List<byte[]> chunks = new ArrayList<>();
        boolean known = lengthBytes != UNKNOWN_LENGTH;
        long remaining = known ? lengthBytes : Long.MAX_VALUE;
        boolean ended = false;
        while (remaining > 0 && !ended) {
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(remaining, CHUNK_BYTES));
            while (chunk.hasRemaining() && !ended) {
                ended = body.read(chunk) < 0;
            }
            if (ended && known) {
                throw new EOFException();
            }
            if (chunk.position() > 0) {
                chunks.add(Arrays.copyOf(chunk.array(), chunk.position()));
            }
            remaining -= chunk.position();
        }
        streams.put(stream, chunks);
        return StreamManifest.uniform(
                stream,
                chunks.isEmpty() ? 0 : CHUNK_BYTES,
                chunks.size(),
                chunks.stream().mapToLong(chunk -> chunk.length).sum(),
                new WrappedKey("none", Bytes.EMPTY, Bytes.copyOf(new byte[8])));
    }

    @Override
    public void read(List<StreamManifest> manifests, long offset, long length, BodySink sink)
            throws IOException {
        if (readsFail) {
            throw new IngestException(
                    IngestException.Kind.UNREADABLE, "only 9 of 10 shards are readable");
        }
        for (StreamRange run : StreamRange.runs(manifests, offset, length)) {
            readWhole(run.streams(), run.offsetBytes(), run.lengthBytes(), sink);
        }
    }

    private void readWhole(List<StreamManifest> manifests, long offset, long length, BodySink sink)
            throws IOException {
        long skip = offset;
        long remaining = length;
        int sent = 0;
        for (StreamManifest manifest : manifests) {
            for (byte[] chunk : streams.getOrDefault(manifest.stream(), List.of())) {
                if (skip >= chunk.length) {
                    skip -= chunk.length;
                    continue;
                }
                int count = (int) Math.min(remaining, chunk.length - skip);
                if (count == 0) {
                    return;
                }
                if (sent++ > 0 && readsFailAfterFirstChunk) {
                    throw new IngestException(IngestException.Kind.UNREADABLE, "gone");
                }
                sink.write(Unpooled.copiedBuffer(chunk, (int) skip, count));
                skip = 0;
                remaining -= count;
            }
        }
    }
}
