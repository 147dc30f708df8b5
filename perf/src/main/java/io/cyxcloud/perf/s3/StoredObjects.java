package io.cyxcloud.perf.s3;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.InstantSource;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Stores and reads equal-sized objects in a dedicated bucket, as background data for other
 * benchmarks. Thread-safe; it opens one connection per concurrent call.
 */
public final class StoredObjects implements Closeable {
    private static final String BUCKET = "bench";
    private static final long STORE_MS_MAX = 600_000;
    private static final int CONCURRENCY = 8;

    private final URI endpoint;
    private final RequestSigner signer;
    private final Payload payload;
    private final Queue<S3Session> idle = new ConcurrentLinkedQueue<>();
    private long count;

    public StoredObjects(URI endpoint, AwsCredentials credentials, int sizeBytes) {
        this.endpoint = endpoint;
        this.signer = new RequestSigner(credentials, "us-east-1");
        this.payload = new Payload(sizeBytes, 1);
    }

    /** Creates the bucket and the objects. Call it once. */
    public void store(long objectCount) throws IOException, InterruptedException {
        try (S3Session session = session()) {
            var _ = session.createBucket();
        }
        BenchWorkerPool workers =
                new BenchWorkerPool(CONCURRENCY, this::session, objectCount, this::put);
        workers.start();
        if (!workers.await(STORE_MS_MAX) || workers.failedCount() > 0) {
            workers.abort();
            throw new IOException(
                    "could not store the objects: " + workers.failedCount() + " errors");
        }
        count = objectCount;
    }

    /** Reads one object. The number is taken modulo the object count. */
    public void get(long number) {
        S3Session pooled = idle.poll();
        S3Session session = pooled == null ? session() : pooled;
        long index = number % count;
        try {
            session.get(key(index), new BodyCheck(payload, index, false));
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
