package io.cyxcloud.s3.config;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.proxy.TrustedProxies;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Listener settings and limits of a gateway.
 *
 * @param port 0 for any free port
 * @param regions the regions that buckets can be in and requests may be signed for
 * @param classes the storage class names that clients may use
 * @param signatureV2 whether Signature Version 2 is accepted
 * @param addressing how host names map to buckets and websites
 * @param root the root access key from the configuration
 * @param ownership default object ownership of new buckets
 * @param ignorePublicAcls whether an upload with a public canned ACL is stored as private
 * @param inlineSizeBytesMax bodies up to this size are stored in the log; must match the data path
 * @param headerBytesMax limit on the request line and headers
 * @param connectionsMax further connections are closed immediately
 * @param requestsInFlightMax further requests are queued, and get 503 SlowDown once the queue is
 *     full
 * @param requestsPerSecondMax rate limit per access key, enforced with 503 SlowDown; 0 for no limit
 * @param requestsPerKeyMax concurrent requests per access key, enforced likewise; 0 for no limit
 * @param headerTimeoutMs time to receive the headers of a connection's first request
 * @param idleTimeoutMs time to receive the headers of each later request
 * @param bodyTimeoutMs time in which a request body must advance by {@link
 *     #BODY_PROGRESS_BYTES_MIN}; also the longest pause of a download whose place other requests
 *     need
 * @param queueTimeoutMs time after which a queued request gets 503 SlowDown
 * @param pauseTimeoutMs time for which a client may stop reading a download
 * @param keepAliveAfterMs time after which a copy or completion sends keep-alive bytes; 0 for never
 * @param shutdownTimeoutMs time that in-flight requests have to finish when the gateway closes
 * @param tls null for plain HTTP
 * @param proxies the reverse proxies that may report a client's address and protocol
 * @param customerKeysInClear whether clients may send SSE-C keys over a network without TLS
 * @param lifecycleDayMs length of a day in new lifecycle configurations; shorter in tests
 * @param notificationTargets names of the targets that buckets can send notifications to
 * @param bucketsPerUserMax bucket limit for users whose quota sets none; 0 for no limit
 */
public record GatewayConfig(
        String host,
        int port,
        Regions regions,
        StorageClasses classes,
        boolean signatureV2,
        Addressing addressing,
        Credential root,
        Ownership ownership,
        boolean ignorePublicAcls,
        int inlineSizeBytesMax,
        int headerBytesMax,
        int eventLoops,
        int connectionsMax,
        int requestsInFlightMax,
        int requestsPerSecondMax,
        int requestsPerKeyMax,
        int headerTimeoutMs,
        int idleTimeoutMs,
        int bodyTimeoutMs,
        int queueTimeoutMs,
        int pauseTimeoutMs,
        int keepAliveAfterMs,
        int shutdownTimeoutMs,
        @Nullable Tls tls,
        TrustedProxies proxies,
        boolean customerKeysInClear,
        long lifecycleDayMs,
        Set<String> notificationTargets,
        int bucketsPerUserMax) {
    /** No legitimate client is slower than 4 KiB in 30 s. */
    public static final int BODY_PROGRESS_BYTES_MIN = 4 << 10;

    /**
     * PEM files of a TLS endpoint. Changes to them are reloaded at runtime.
     *
     * @param certificate the endpoint's certificate, followed by any intermediates
     * @param key the private key, without a passphrase
     */
    public record Tls(Path certificate, Path key) {}

    public GatewayConfig {
        notificationTargets = Set.copyOf(notificationTargets);
        require(!host.isBlank(), "host", host, "a name or an address");
        require(port >= 0 && port <= 65_535, "port", port, "0..65535");
        require(inlineSizeBytesMax >= 0, "inlineSizeBytesMax", inlineSizeBytesMax, "at least 0");
        // must fit a 1 KiB key and 8 KiB of metadata
        require(
                headerBytesMax >= 16 << 10 && headerBytesMax <= 1 << 20,
                "headerBytesMax",
                headerBytesMax,
                "16384..1048576");
        require(connectionsMax >= 1, "connectionsMax", connectionsMax, "at least 1");
        require(
                requestsInFlightMax >= 1 && requestsInFlightMax <= connectionsMax,
                "requestsInFlightMax",
                requestsInFlightMax,
                "1..connectionsMax");
        require(
                requestsPerSecondMax >= 0,
                "requestsPerSecondMax",
                requestsPerSecondMax,
                "at least 0");
        require(requestsPerKeyMax >= 0, "requestsPerKeyMax", requestsPerKeyMax, "at least 0");
        require(headerTimeoutMs >= 1, "headerTimeoutMs", headerTimeoutMs, "at least 1");
        require(idleTimeoutMs >= 1, "idleTimeoutMs", idleTimeoutMs, "at least 1");
        require(bodyTimeoutMs >= 1, "bodyTimeoutMs", bodyTimeoutMs, "at least 1");
        require(queueTimeoutMs >= 0, "queueTimeoutMs", queueTimeoutMs, "at least 0");
        require(pauseTimeoutMs >= 1, "pauseTimeoutMs", pauseTimeoutMs, "at least 1");
        require(keepAliveAfterMs >= 0, "keepAliveAfterMs", keepAliveAfterMs, "at least 0");
        require(shutdownTimeoutMs >= 0, "shutdownTimeoutMs", shutdownTimeoutMs, "at least 0");
        require(bucketsPerUserMax >= 0, "bucketsPerUserMax", bucketsPerUserMax, "at least 0");
        require(lifecycleDayMs >= 1, "lifecycleDayMs", lifecycleDayMs, "at least 1");
    }

    /** Returns the default configuration with the given root key. */
    public static GatewayConfig of(String host, int port, Credential root) {
        return new GatewayConfig(
                host,
                port,
                Regions.of("us-east-1"),
                StorageClasses.DEFAULT,
                true,
                new Addressing(List.of("localhost", "s3.localhost"), List.of("web.localhost")),
                root,
                Ownership.BUCKET_OWNER_ENFORCED,
                false,
                16 << 10,
                64 << 10,
                2,
                4_096,
                128,
                0,
                0,
                15_000,
                75_000,
                30_000,
                5_000,
                360_000,
                1_500,
                10_000,
                null,
                TrustedProxies.NONE,
                false,
                Lifecycle.DAY_MS,
                Set.of(),
                10_000);
    }

    private static void require(boolean condition, String name, Object value, String expected) {
        if (!condition) {
            throw new IllegalArgumentException(name + " " + value + ": expected " + expected);
        }
    }
}
