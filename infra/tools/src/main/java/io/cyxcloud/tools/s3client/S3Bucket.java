package io.cyxcloud.tools.s3client;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A minimal path-style client for one bucket at any S3 endpoint. It reads and writes entire objects
 * and retries transient failures such as overload. Blocking and thread-safe.
 */
public final class S3Bucket implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration BACKOFF_MIN = Duration.ofMillis(200);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int SLOW_DOWN = 429;
    private static final int SERVER_ERROR = 500;

    private final HttpClient http = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).build();
    private final URI endpoint;
    private final String name;
    private final RequestSigner signer;

    public S3Bucket(URI endpoint, String region, Credentials credentials, String name) {
        this.endpoint = endpoint;
        this.name = name;
        this.signer = new RequestSigner(credentials, region);
    }

    /** Creates the bucket. */
    public void create() throws IOException, InterruptedException {
        var _ = require(send("PUT", "", new byte[0], false), "bucket " + name);
    }

    public Optional<byte[]> get(String key) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = send("GET", key, new byte[0], false);
        return response.statusCode() == NOT_FOUND
                ? Optional.empty()
                : Optional.of(require(response, key));
    }

    public void put(String key, byte[] content) throws IOException, InterruptedException {
        var _ = require(send("PUT", key, content, false), key);
    }

    /**
     * Writes an object unless the key already exists.
     *
     * @return whether the object was written
     */
    public boolean putIfAbsent(String key, byte[] content)
            throws IOException, InterruptedException {
        HttpResponse<byte[]> response = send("PUT", key, content, true);
        if (response.statusCode() == PRECONDITION_FAILED) {
            return false;
        }
        var _ = require(response, key);
        return true;
    }

    @Override
    public void close() {
        http.close();
    }

    @Override
    public String toString() {
        return "bucket " + name + " at " + endpoint;
    }

    private HttpResponse<byte[]> send(String method, String key, byte[] body, boolean ifAbsent)
            throws IOException, InterruptedException {
        Duration backoff = BACKOFF_MIN;
        for (int attempt = 1; ; attempt++) {
            try {
                HttpResponse<byte[]> response =
                        http.send(request(method, key, body, ifAbsent), BodyHandlers.ofByteArray());
                if (!isRetryable(response.statusCode()) || attempt == ATTEMPTS_MAX) {
                    return response;
                }
            } catch (IOException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new IOException(this + " is unreachable: " + e, e);
                }
            }
            Thread.sleep(backoff);
            backoff = backoff.multipliedBy(2);
        }
    }

    /** Includes 409, which S3 returns while a concurrent write of the same key is in progress. */
    private static boolean isRetryable(int status) {
        return status >= SERVER_ERROR || status == SLOW_DOWN || status == CONFLICT;
    }

    private HttpRequest request(String method, String key, byte[] body, boolean ifAbsent) {
        String path = "/" + name + (key.isEmpty() ? "" : "/" + encoded(key));
        String hash = RequestSigner.sha256(body);
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("host", endpoint.getRawAuthority());
        headers.put("x-amz-date", RequestSigner.timestamp(Instant.now()));
        headers.put("x-amz-content-sha256", hash);
        if (ifAbsent) {
            headers.put("if-none-match", "*");
        }
        String authorization = signer.authorization(method, path, "", headers, hash);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(endpoint.resolve(path))
                        .timeout(REQUEST_TIMEOUT)
                        .header("authorization", authorization)
                        .method(method, BodyPublishers.ofByteArray(body));
        headers.remove("host"); // HttpClient sets this header itself.
        headers.forEach(request::header);
        return request.build();
    }

    private static String encoded(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~")
                .replace("%2F", "/");
    }

    private byte[] require(HttpResponse<byte[]> response, String subject) throws IOException {
        if (response.statusCode() != OK) {
            throw new IOException(
                    "%s: %s returned %d %s"
                            .formatted(
                                    subject,
                                    this,
                                    response.statusCode(),
                                    new String(response.body(), StandardCharsets.UTF_8)));
        }
        return response.body();
    }
}
