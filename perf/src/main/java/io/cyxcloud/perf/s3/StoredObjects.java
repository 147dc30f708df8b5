package io.cyxcloud.perf.s3;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Stores and reads equal-sized objects in a dedicated bucket, as background data for other
 * benchmarks. Thread-safe; it opens one connection per concurrent call.
 */
public final class StoredObjects implements Closeable {
    private static final String BUCKET = "bench";
    private static final long PROGRESS_MS = 30_000;
    private static final int BYTES_IN_FLIGHT = 1 << 20;
    private static final int CONCURRENCY_MIN = 8;
    private static final int CONCURRENCY_MAX = 64;

    private final URI endpoint;
    private final RequestSigner signer;
    private final int sizeBytes;
    private final Payload payload;
    private final Queue<S3Session> idle = new ConcurrentLinkedQueue<>();

    public StoredObjects(URI endpoint, AwsCredentials credentials, int sizeBytes) {
        this.endpoint = endpoint;
        this.signer = new RequestSigner(credentials, "us-east-1");
        this.sizeBytes = sizeBytes;
        this.payload = new Payload(sizeBytes, 1);
    }

    /** Creates the bucket and the objects. Call it once. */
    public void store(long objectCount) throws IOException, InterruptedException {
        store(objectCount, _ -> {});
    }

    /**
     * Creates the bucket and the objects. Call it once.
     *
     * @param progress receives the number of stored objects twice a minute
     */
    public void store(long objectCount, LongConsumer progress)
            throws IOException, InterruptedException {
        try (S3Session session = session()) {
            var _ = session.createBucket();
        }
        int concurrency = Math.clamp(BYTES_IN_FLIGHT / sizeBytes, CONCURRENCY_MIN, CONCURRENCY_MAX);
        BenchWorkerPool workers =
                new BenchWorkerPool(concurrency, this::session, objectCount, this::put);
        workers.start();
        long done = -1;
        while (!workers.await(PROGRESS_MS) && workers.doneCount() > done) {
            done = workers.doneCount();
            progress.accept(done);
        }
        if (!workers.await(0) || workers.failedCount() > 0) {
            workers.abort();
            throw new IOException(
                    "could not store the objects: " + workers.failedCount() + " errors");
        }
    }

    /** Reads one object. */
    public void get(long index) {
        send(session -> session.get(key(index), new BodyCheck(payload, index, false)));
    }

    /** Reads one object and compares all of its bytes. */
    public void verify(long index) {
        send(session -> session.get(key(index), new BodyCheck(payload, index, true)));
    }

    /** Creates or overwrites one object. */
    public void put(long index) {
        send(session -> put(session, index));
    }

    public void delete(long index) {
        send(session -> session.delete(List.of(key(index))));
    }

    /** Returns whether a request failed because an object is missing or has the wrong bytes. */
    public static boolean isDataLoss(Exception failure) {
        return failure.getCause() instanceof S3Failure s3
                && (s3.kind().equals("wrong bytes") || s3.kind().contains("NoSuchKey"));
    }

    private interface Request {
        void send(S3Session session) throws IOException;
    }

    private void send(Request request) {
        S3Session pooled = idle.poll();
        S3Session session = pooled == null ? session() : pooled;
        try {
            request.send(session);
            idle.add(session);
        } catch (IOException e) {
            close(session);
            throw new UncheckedIOException(e);
        }
    }

    private boolean put(S3Session session, long index) throws IOException {
        session.put(key(index), payload.body(index), RequestSigner.UNSIGNED_PAYLOAD);
        return false;
    }

    private static String key(long index) {
        return "o" + index;
    }

    private S3Session session() {
        return new S3Session(endpoint, BUCKET, signer, InstantSource.system());
    }

    private static void close(S3Session session) {
        try {
            session.close();
        } catch (IOException e) {
            // No request is pending on the connection.
        }
    }

    @Override
    public void close() {
        idle.forEach(StoredObjects::close);
    }
}
