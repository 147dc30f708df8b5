package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.s3.body.Pipe;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.request.Backend;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Stores and reads object data. Small bodies are stored inline in the event log, larger ones on
 * storage nodes.
 */
public final class ObjectBodies {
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
            return new ObjectBody.Streamed(
                    List.of(storeStream(backend, storageClass, body, lengthBytes)));
        }
        // reject inline bodies too if the class is not writable, so the outcome does not depend on
        // size
        backend.writer().requireWritable(storageClass);
        ByteBuffer small = ByteBuffer.allocate((int) lengthBytes);
        while (small.hasRemaining()) {
            if (body.read(small) < 0) {
                throw new EOFException("the body is shorter than its declared length");
            }
        }
        return backend.inline().encrypt(small.array());
    }

    /**
     * Returns the inline size limit. It is 0 for region-bound data, because the event log is not
     * bound to a region.
     */
    private static int inlineBytesMax(Backend backend, StorageClass storageClass) {
        return storageClass.datacenters().isEmpty() ? backend.inlineSizeBytesMax() : 0;
    }

    private static ObjectBody storeUnknownLength(
            Backend backend, StorageClass storageClass, BodySource body) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(inlineBytesMax(backend, storageClass) + 1);
        while (first.hasRemaining()) {
            if (body.read(first) < 0) {
                backend.writer().requireWritable(storageClass);
                byte[] all = Arrays.copyOf(first.array(), first.position());
                return backend.inline().encrypt(all);
            }
        }
        first.flip();
        BodySource combined = new PrefixedSource(first, body);
        return new ObjectBody.Streamed(
                List.of(storeStream(backend, storageClass, combined, StreamWriter.UNKNOWN_LENGTH)));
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

    /** Writes a range of a body to a sink. */
    static void read(Backend backend, ObjectBody body, long offset, long length, BodySink sink)
            throws IOException {
        if (length == 0) {
            return;
        }
        switch (body) {
            case ObjectBody.Inline inline ->
                    sink.write(
                            Unpooled.wrappedBuffer(
                                    backend.inline().decrypt(inline), (int) offset, (int) length));
            case ObjectBody.Packed _ ->
                    throw new IllegalStateException("cannot read a packed body");
            case ObjectBody.Streamed streamed ->
                    backend.reader().read(streamed.streams(), offset, length, sink);
        }
    }

    /** Reads a range on a separate thread while {@code store} consumes it. */
    public static <T> T copy(
            Backend backend, ObjectBody body, long offset, long length, Store<T> store)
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
            Backend backend, ObjectBody body, long offset, long length, Pipe pipe) {
        Throwable failure = null;
        try {
            read(backend, body, offset, length, pipe);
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
