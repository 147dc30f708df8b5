package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * Reads and writes entire objects in one bucket, one request per object. A request that still fails
 * after four attempts throws an {@link IOException}. Blocking and thread-safe.
 */
public final class S3Bucket implements AutoCloseable {
    private final S3Connection connection;
    private final RemoteBucket bucket;

    public S3Bucket(URI endpoint, String region, AwsCredentialsProvider credentials, String name) {
        this.connection = new S3Connection(endpoint, region, credentials, null);
        this.bucket = RemoteBucket.current(connection.open(S3Endpoint.SILENCE_MAX), name);
    }

    /** Creates the bucket. */
    public void create() throws IOException, InterruptedException {
        call(
                bucket.request("PUT", ""),
                S3Endpoint.bucketConfiguration(connection.region()).getBytes(UTF_8));
    }

    /** Returns a file of an export, or empty if the object or the bucket does not exist. */
    public Optional<byte[]> get(String key) throws IOException, InterruptedException {
        return run(
                key,
                _ -> {
                    try (InputStream body = bucket.client().open(bucket.request("GET", key))) {
                        byte[] content = body.readNBytes(BackupStore.EXPORTED_BYTES_MAX);
                        if (body.read() >= 0) {
                            throw new OperatorException(
                                    key + " in " + this + " is damaged: it is too large");
                        }
                        return Optional.of(content);
                    } catch (RejectedRequestException e) {
                        if (e.status() == 404) {
                            return Optional.empty();
                        }
                        throw e;
                    }
                });
    }

    /** Returns the keys that start with a prefix, in ascending order. */
    public List<String> list(String prefix) throws IOException, InterruptedException {
        List<String> keys = new ArrayList<>();
        Map<String, String> next = Map.of();
        do {
            Map<String, String> position = next;
            ListingPage page =
                    run(prefix, _ -> bucket.page(prefix, position, RemoteBucket.PAGE_VERSIONS));
            page.versions().forEach(object -> keys.add(object.key()));
            next = page.next();
        } while (!next.isEmpty());
        return keys;
    }

    /** Deletes an object, if it exists. */
    public void delete(String key) throws IOException, InterruptedException {
        call(bucket.request("DELETE", key), new byte[0]);
    }

    /** Writes or replaces an object. */
    public void put(String key, byte[] content) throws IOException, InterruptedException {
        call(bucket.request("PUT", key), content);
    }

    /** Writes an object and returns true, or returns false if the key already exists. */
    public boolean putIfAbsent(String key, byte[] content)
            throws IOException, InterruptedException {
        try {
            call(bucket.request("PUT", key).withHeaders(Map.of("if-none-match", "*")), content);
            return true;
        } catch (IOException e) {
            if (RejectedRequestException.statusOf(e) == 412) {
                return false;
            }
            throw e;
        }
    }

    private void call(S3Request request, byte[] body) throws IOException, InterruptedException {
        var _ = run(request.key(), _ -> bucket.client().call(request, body));
    }

    private <T> T run(String subject, Retries.Step<T> step)
            throws IOException, InterruptedException {
        try {
            // S3 returns 409 while another write of the same key is in progress.
            return Retries.of(
                    step,
                    e -> Retries.isTransient(e) || RejectedRequestException.statusOf(e) == 409);
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw new IOException(
                    "%s: request to %s failed: %s".formatted(subject, this, e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        bucket.client().close();
    }

    @Override
    public String toString() {
        return "bucket " + bucket.name() + " at " + connection.endpoint();
    }
}
