package io.cyxcloud.jobs.s3client.http;

import io.cyxcloud.s3.protocol.core.UriCodec;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A path-style S3 request without its body. Immutable.
 *
 * @param bucket empty for the service
 * @param key empty for a bucket
 * @param headers by lower-case name
 */
public record S3Request(
        String method,
        String bucket,
        String key,
        Map<String, String> query,
        Map<String, String> headers) {
    public static S3Request of(String method, String bucket, String key) {
        return new S3Request(method, bucket, key, Map.of(), Map.of());
    }

    /** Adds a query parameter, unless its value is null. */
    public S3Request with(String name, @Nullable String value) {
        return value == null
                ? this
                : new S3Request(method, bucket, key, merge(query, Map.of(name, value)), headers);
    }

    public S3Request withHeaders(Map<String, String> more) {
        return new S3Request(method, bucket, key, query, merge(headers, more));
    }

    /** Formats pairs as a query string, which is also the form of {@code x-amz-tagging}. */
    public static String encode(Map<String, String> pairs) {
        return pairs.entrySet().stream()
                .map(pair ->
                        UriCodec.encode(pair.getKey()) + "=" + UriCodec.encode(pair.getValue()))
                .collect(Collectors.joining("&"));
    }

    /** Returns the path and the query at an endpoint. */
    public String target(URI endpoint) {
        return endpoint.getRawPath().replaceFirst("/$", "")
                + "/"
                + UriCodec.encode(bucket)
                + (key.isEmpty() ? "" : "/" + UriCodec.encodePath(key))
                + (query.isEmpty() ? "" : "?" + encode(query));
    }

    private static Map<String, String> merge(
            Map<String, String> first, Map<String, String> second) {
        Map<String, String> all = new TreeMap<>(first);
        all.putAll(second);
        return all;
    }
}
