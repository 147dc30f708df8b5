package io.cyxcloud.perf.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.checksum.MessageDigests;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends a benchmark's path-style S3 requests over one lazily opened connection. One thread uses the
 * session; any thread may {@link #abort} it. The benchmark generates its own keys, so they need no
 * percent-encoding.
 */
final class S3Session implements Closeable {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final int ERROR_BYTES_SHOWN_MAX = 1 << 10;
    private static final ByteBuffer[] NO_BODY = {};

    private final URI endpoint;
    private final String bucketPath;
    private final RequestSigner signer;
    private final InstantSource clock;
    private volatile @Nullable HttpConnection connection;
    private volatile boolean aborted;

    S3Session(URI endpoint, String bucket, RequestSigner signer, InstantSource clock) {
        this.endpoint = endpoint;
        this.bucketPath = "/" + bucket;
        this.signer = signer;
        this.clock = clock;
    }

    /** Creates the bucket, and returns false if it already exists. */
    boolean createBucket() throws IOException {
        try {
            request(
                    "PUT",
                    bucketPath,
                    "",
                    new TreeMap<>(),
                    NO_BODY,
                    RequestSigner.sha256(bytes("")));
            return true;
        } catch (S3Failure e) {
            if (e.kind().contains("BucketAlreadyOwnedByYou")
                    || e.kind().contains("BucketAlreadyExists")) {
                return false;
            }
            throw e;
        }
    }

    void deleteBucket() throws IOException {
        request(
                "DELETE",
                bucketPath,
                "",
                new TreeMap<>(),
                NO_BODY,
                RequestSigner.sha256(bytes("")));
    }

    /**
     * Stores an object.
     *
     * @param payloadHash hex SHA-256 of the body or {@link RequestSigner#UNSIGNED_PAYLOAD}
     */
    void put(String key, ByteBuffer[] body, String payloadHash) throws IOException {
        request("PUT", bucketPath + "/" + key, "", new TreeMap<>(), body, payloadHash);
    }

    /** Copies an object within the bucket. */
    void copy(String from, String to) throws IOException {
        SortedMap<String, String> headers = new TreeMap<>();
        headers.put("x-amz-copy-source", bucketPath + "/" + from);
        String response =
                request(
                        "PUT",
                        bucketPath + "/" + to,
                        "",
                        headers,
                        NO_BODY,
                        RequestSigner.sha256(bytes("")));
        if (response.contains("<Error>")) { // A slow copy fails after its status 200.
            throw new S3Failure("copy rejected", response);
        }
    }

    /** Reads an object and verifies it with the check. */
    void get(String key, BodyCheck check) throws IOException {
        String path = bucketPath + "/" + key;
        exchange("GET", path, "", new TreeMap<>(), NO_BODY, RequestSigner.UNSIGNED_PAYLOAD, check);
        if (!check.passes()) {
            throw new S3Failure("wrong bytes", key + " differs from the stored object");
        }
    }

    /** Returns one page of ListObjectsV2 as XML. The delimiter and the token may be empty. */
    String list(String prefix, String delimiter, String token) throws IOException {
        String query =
                parameter("continuation-token", token)
                        + parameter("delimiter", delimiter)
                        + "list-type=2&prefix="
                        + URLEncoder.encode(prefix, UTF_8);
        return request(
                "GET",
                bucketPath,
                query,
                new TreeMap<>(),
                NO_BODY,
                RequestSigner.sha256(bytes("")));
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : name + "=" + URLEncoder.encode(value, UTF_8) + "&";
    }

    /** Deletes up to 1,000 objects in one request. Missing objects count as deleted. */
    void delete(List<String> keys) throws IOException {
        StringBuilder xml = new StringBuilder("<Delete><Quiet>true</Quiet>");
        keys.forEach(key -> xml.append("<Object><Key>").append(key).append("</Key></Object>"));
        byte[] body = bytes(xml.append("</Delete>").toString());
        SortedMap<String, String> headers = new TreeMap<>();
        headers.put("content-md5", md5(body));
        headers.put("content-type", "application/xml");
        String hash = RequestSigner.sha256(body);
        String response =
                request(
                        "POST",
                        bucketPath,
                        "delete=",
                        headers,
                        new ByteBuffer[] {ByteBuffer.wrap(body)},
                        hash);
        if (response.contains("<Error>")) {
            throw new S3Failure("delete rejected", response);
        }
    }

    private String request(
            String method,
            String path,
            String query,
            SortedMap<String, String> headers,
            ByteBuffer[] body,
            String payloadHash)
            throws IOException {
        StringBuilder response = new StringBuilder();
        exchange(method, path, query, headers, body, payloadHash, part -> append(response, part));
        return response.toString();
    }

    private void exchange(
            String method,
            String path,
            String query,
            SortedMap<String, String> headers,
            ByteBuffer[] body,
            String payloadHash,
            BodySink sink)
            throws IOException {
        String head = formatHeaders(method, path, query, headers, sizeOf(body), payloadHash);
        StringBuilder error = new StringBuilder();
        HttpResponse response = connected().exchange(head, body, sink, part -> append(error, part));
        if (!response.isSuccess()) {
            String start = error.substring(0, Math.min(error.length(), ERROR_BYTES_SHOWN_MAX));
            throw new S3Failure(
                    ("HTTP " + response.status() + " " + errorCode(start)).strip(),
                    method + " " + path + ": HTTP " + response.status() + " " + start);
        }
    }

    private String formatHeaders(
            String method,
            String path,
            String query,
            SortedMap<String, String> headers,
            long sizeBytes,
            String payloadHash) {
        headers.put("host", endpoint.getRawAuthority());
        headers.put("x-amz-date", RequestSigner.timestamp(clock.instant()));
        headers.put("x-amz-content-sha256", payloadHash);
        String authorization = signer.authorization(method, path, query, headers, payloadHash);
        StringBuilder head = new StringBuilder(512);
        head.append(method).append(' ').append(path).append(query.isEmpty() ? "" : "?" + query);
        head.append(" HTTP/1.1\r\n");
        for (Map.Entry<String, String> header : headers.entrySet()) {
            head.append(header.getKey()).append(": ").append(header.getValue()).append("\r\n");
        }
        if (!method.equals("GET")) {
            head.append("content-length: ").append(sizeBytes).append("\r\n");
        }
        return head.append("authorization: ").append(authorization).append("\r\n\r\n").toString();
    }

    private HttpConnection connected() throws IOException {
        HttpConnection current = connection;
        if (current != null && current.isReusable()) {
            return current;
        }
        reset();
        HttpConnection fresh = HttpConnection.open(endpoint);
        connection = fresh;
        if (aborted) {
            reset();
            throw new S3Failure("stopped", "stopped");
        }
        return fresh;
    }

    /** Closes the connection; the next request opens another. */
    void reset() throws IOException {
        HttpConnection current = connection;
        connection = null;
        if (current != null) {
            current.close();
        }
    }

    /** Fails the request in progress, from any thread. */
    void cancelRequest() throws IOException {
        HttpConnection current = connection;
        if (current != null) {
            current.close();
        }
    }

    /** Fails the request in progress and all later ones, from any thread. */
    void abort() throws IOException {
        aborted = true;
        cancelRequest();
    }

    @Override
    public void close() throws IOException {
        reset();
    }

    /** Returns the S3 error code in an XML error response, or an empty string. */
    static String errorCode(CharSequence response) {
        return elements(response.toString(), "Code").stream().findFirst().orElse("");
    }

    /** Returns the raw contents of the XML elements with a name. */
    static List<String> elements(String xml, String name) {
        String open = "<" + name + ">";
        String close = "</" + name + ">";
        List<String> contents = new ArrayList<>();
        for (int end = xml.indexOf(close); end >= 0; end = xml.indexOf(close, end + 1)) {
            int start = xml.lastIndexOf(open, end);
            if (start >= 0) {
                contents.add(xml.substring(start + open.length(), end));
            }
        }
        return contents;
    }

    private static void append(StringBuilder text, ByteBuffer part) throws IOException {
        if (text.length() + part.remaining() > RESPONSE_BYTES_MAX) {
            throw new IOException("the response is larger than " + RESPONSE_BYTES_MAX + " bytes");
        }
        text.append(UTF_8.decode(part.slice()));
    }

    private static long sizeOf(ByteBuffer[] body) {
        long sizeBytes = 0;
        for (ByteBuffer part : body) {
            sizeBytes += part.remaining();
        }
        return sizeBytes;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String md5(byte[] content) {
        return Base64.getEncoder().encodeToString(MessageDigests.md5().digest(content));
    }
}
