package io.cyxcloud.perf.s3;

import java.net.URI;
import java.util.regex.Pattern;

/**
 * The parameters of an S3 benchmark run.
 *
 * @param endpoint an http or https URL; requests use path style
 * @param bucket created if absent, in which case it is also deleted at the end
 * @param keyPrefix a prefix unique to this run, so that concurrent runs do not collide
 * @param sizeBytes the size of each object
 * @param concurrency the number of connections, each with one request in flight
 * @param seconds the measured duration
 * @param warmupSeconds the duration of the unmeasured warm-up
 * @param mix the operations to run
 * @param objectCount the number of objects stored beforehand for GETs
 * @param signPayload whether to hash each body for the signature instead of using UNSIGNED-PAYLOAD
 * @param verify whether to check every byte of a GET instead of only its length and first bytes
 * @param keep whether to leave the bucket and objects in place
 * @param requestTimeoutSeconds the time after which a request counts as an error
 * @param seed the seed for the object bodies
 */
public record BenchPlan(
        URI endpoint,
        String bucket,
        String keyPrefix,
        int sizeBytes,
        int concurrency,
        int seconds,
        int warmupSeconds,
        OperationMix mix,
        int objectCount,
        boolean signPayload,
        boolean verify,
        boolean keep,
        int requestTimeoutSeconds,
        long seed) {
    static final int CONCURRENCY_MAX = 1_024;
    static final int SECONDS_MAX = 86_400;
    static final int OBJECT_COUNT_MAX = 1_000_000;
    private static final long PREPARED_BYTES = 512L << 20;
    private static final int PREPARED_COUNT_MAX = 2_000;
    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    public BenchPlan {
        String scheme = String.valueOf(endpoint.getScheme());
        require(
                (scheme.equals("http") || scheme.equals("https")) && endpoint.getHost() != null,
                "endpoint " + endpoint + ": expected http://HOST:PORT or https://HOST:PORT");
        require(BUCKET.matcher(bucket).matches(), "'" + bucket + "' is not a valid S3 bucket name");
        requireInRange("size", sizeBytes, 0, Payload.SIZE_BYTES_MAX);
        requireInRange("concurrency", concurrency, 1, CONCURRENCY_MAX);
        requireInRange("seconds", seconds, 1, SECONDS_MAX);
        requireInRange("warm-up seconds", warmupSeconds, 0, SECONDS_MAX);
        requireInRange("objects", objectCount, 1, OBJECT_COUNT_MAX);
        requireInRange("request timeout seconds", requestTimeoutSeconds, 1, SECONDS_MAX);
    }

    /**
     * Returns enough objects to exercise a server's caches, aiming for at most half a GiB in total.
     */
    static int objectCountFor(long sizeBytes, int concurrency) {
        long count = Math.min(PREPARED_COUNT_MAX, PREPARED_BYTES / Math.max(1, sizeBytes));
        return (int) Math.max(concurrency, count);
    }

    private static void requireInRange(String name, long value, long min, long max) {
        require(
                value >= min && value <= max,
                name + " " + value + ": expected " + min + " to " + max);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
