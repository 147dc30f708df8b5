package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.pack.PackedBodies;
import io.cyxcloud.s3.body.Pipe;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.request.Backend;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Stores and reads object data. The smallest bodies are stored inline in the event log, those up to
 * 1 MiB in packs, and larger ones as streams of their own.
 */
public final class ObjectBodies {
    /** From about this size, the padding of a stream's shards is small enough without a pack. */
    private static final int READ_AHEAD_BYTES = 256 << 10;

    private ObjectBodies() {}

    /** Consumes the source data of a copy. */
    public interface Store<T> {
        T from(BodySource source) throws IOException;
    }

    /**
     * Stores a body.
     *
     * @param lengthBytes the body length, or {@link RequestBody#UNKNOWN_LENGTH} to read until the
     *     end
     */
    public static ObjectBody store(
            Backend backend, StorageClass storageClass, BodySource body, long lengthBytes)
            throws IOException {
        if (lengthBytes == RequestBody.UNKNOWN_LENGTH) {
            return storeUnknownLength(backend, storageClass, body);
        }
        if (lengthBytes > inlineBytesMax(backend, storageClass)) {
            return storeOnDisks(backend, storageClass, body, lengthBytes);
        }
        // reject inline bodies too if the class is not writable, so the outcome does not depend on
        // size
        backend.writer().requireWritable(storageClass);
        ByteBuffer small = ByteBuffer.allocate((int) lengthBytes);
        if (fill(small, body)) {
            throw new EOFException("the body is shorter than its declared length");
        }
        return backend.inline().encrypt(small.array());
    }

    /**
     * Returns the inline size limit. It is 0 for region-bound data, because the event log is not
     * bound to a region.
     */
    private static int inlineBytesMax(Backend backend, StorageClass storageClass) {
        return storageClass.datacenters().isEmpty() ? backend.inlineSizeBytesMax().getAsInt() : 0;
    }

    /** Stores a body of a known length in a pack or as a stream, however small it is. */
    static ObjectBody storeOnDisks(
            Backend backend, StorageClass storageClass, BodySource body, long lengthBytes)
            throws IOException {
        PackedBodies packs = backend.packs();
        if (packs != null && lengthBytes <= PackedBodies.SIZE_BYTES_MAX) {
            backend.writer().requireWritable(storageClass); // before the body is read
            ObjectBody packed = packs.tryStore(storageClass, body, (int) lengthBytes);
            if (packed != null) {
                return packed;
            }
        }
        return new ObjectBody.Streamed(
                List.of(storeStream(backend, storageClass, body, lengthBytes)));
    }

    /** Reads ahead, so that a short body is stored as if its length had been known. */
    private static ObjectBody storeUnknownLength(
            Backend backend, StorageClass storageClass, BodySource body) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(inlineBytesMax(backend, storageClass) + 1);
        boolean ended = fill(first, body);
        if (!ended && backend.packs() != null) {
            first = ByteBuffer.allocate(READ_AHEAD_BYTES + 1).put(first.flip());
            ended = fill(first, body);
        }
        first.flip();
        if (ended) {
            return store(backend, storageClass, new PrefixedSource(first, _ -> -1), first.limit());
        }
        BodySource combined = new PrefixedSource(first, body);
        return new ObjectBody.Streamed(
                List.of(storeStream(backend, storageClass, combined, StreamWriter.UNKNOWN_LENGTH)));
    }

    /** Reads until the buffer is full. Returns true if the body ended first. */
    private static boolean fill(ByteBuffer buffer, BodySource body) throws IOException {
        while (buffer.hasRemaining()) {
            if (body.read(buffer) < 0) {
                return true;
            }
        }
        return false;
    }

    /** Replays bytes that were already read, then continues with the rest of the body. */
    private record PrefixedSource(ByteBuffer first, BodySource rest) implements BodySource {
        @Override
        public int read(ByteBuffer into) throws IOException {
            return first.hasRemaining() ? move(first, into) : rest.read(into);
        }

        @Override
        public void onStall(Runnable paused) {
            rest.onStall(paused);
        }
    }

    /** Transfers as many bytes as possible between two buffers and returns the count. */
    public static int move(ByteBuffer from, ByteBuffer into) {
        int count = Math.min(from.remaining(), into.remaining());
        into.put(into.position(), from, from.position(), count);
        into.position(into.position() + count);
        from.position(from.position() + count);
        return count;
    }

    /** Stores a body as a stream regardless of its size. Parts are always stored this way. */
    public static StreamManifest storeStream(
            Backend backend, StorageClass storageClass, BodySource body, long lengthBytes)
            throws IOException {
        return backend.writer().write(backend.streamId(), storageClass, body, lengthBytes);
    }

    /** Reads a range on a separate thread while {@code store} consumes it. */
    public static <T> T copy(
            Backend backend, StoredBody body, long offset, long length, Store<T> store)
            throws IOException {
        Pipe pipe = new Pipe();
        Thread reading =
                Thread.ofVirtual()
                        .name("copy-read")
                        .start(() -> feed(backend, body, offset, length, pipe));
        try {
            return store.from(pipe);
        } finally {
            pipe.cancel();
            joinUninterruptibly(reading);
        }
    }

    private static void feed(
            Backend backend, StoredBody body, long offset, long length, Pipe pipe) {
        Throwable failure = null;
        try {
            body.read(backend, offset, length, pipe);
        } catch (IOException | RuntimeException | Error e) {
            failure = e; // rethrown on the consuming side
        } finally {
            pipe.end(failure);
        }
    }

    private static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
