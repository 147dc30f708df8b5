package io.cyxcloud.console.core;

import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A browser's S3 request. The bucket and the key are query parameters, because browsers and reverse
 * proxies normalize paths, and a key may contain {@code ..} or {@code //}.
 *
 * @param bucket empty for the list of buckets
 * @param key empty for a request to a bucket
 * @param query the parameters for S3
 * @param preview whether the browser wants to display the object
 */
public record ProxiedRequest(
        String method, String bucket, String key, Query query, boolean preview) {
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");
    private static final Set<String> OWN_PARAMETERS = Set.of("_bucket", "_key", "_preview");

    private static final Set<String> HEADERS =
            Set.of(
                    "cache-control",
                    "content-disposition",
                    "content-encoding",
                    "content-language",
                    "content-md5",
                    "content-type",
                    "expires",
                    "if-match",
                    "if-modified-since",
                    "if-none-match",
                    "if-range",
                    "if-unmodified-since",
                    "range");

    /** The console's own headers, and those that select another signature scheme or API. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of(
                    "x-amz-account-id",
                    "x-amz-content-sha256",
                    "x-amz-date",
                    "x-amz-decoded-content-length",
                    "x-amz-security-token",
                    "x-amz-trailer",
                    "x-cyx-csrf");

    /** These mark the cluster's own work. The gateway also reads them from the query. */
    private static final Set<String> CLUSTER_HEADERS = Set.of("x-cyx-internal", "x-cyx-migration");

    /** Throws {@link S3Exception} unless this is a request to S3, as opposed to IAM or STS. */
    public ProxiedRequest {
        if (!METHODS.contains(method)) {
            throw S3Error.METHOD_NOT_ALLOWED.failure();
        }
        if (bucket.isEmpty() && (!method.equals("GET") || !key.isEmpty())) {
            throw S3Error.INVALID_REQUEST.failure("The request must name a bucket.");
        }
        if (!bucket.matches("|[A-Za-z0-9][\\w.-]{0,254}")) {
            throw S3Error.INVALID_BUCKET_NAME.failure();
        }
        query.parameters().forEach(one -> checkName(one.name().toLowerCase(Locale.ROOT)));
    }

    private static void checkName(String name) {
        if (CLUSTER_HEADERS.contains(name)) {
            throw S3Error.ACCESS_DENIED.failure("The console does not send " + name + ".");
        }
    }

    /** Parses a request to {@code /s3}. Throws {@link S3Exception} if it is invalid. */
    public static ProxiedRequest parse(String method, @Nullable String rawQuery) {
        Query all = Query.parse(rawQuery);
        String key = all.first("_key");
        // An empty key would turn the deletion of an object into that of its bucket.
        if ("".equals(key) && !method.equals("GET") && !method.equals("HEAD")) {
            throw S3Error.INVALID_REQUEST.failure("The object key must not be empty.");
        }
        return new ProxiedRequest(
                method,
                Objects.requireNonNullElse(all.first("_bucket"), ""),
                Objects.requireNonNullElse(key, ""),
                new Query(
                        all.parameters().stream()
                                .filter(p -> !OWN_PARAMETERS.contains(p.name()))
                                .toList()),
                "1".equals(all.first("_preview")));
    }

    /**
     * Returns whether a request header is passed to S3, given its name in lower case. Throws {@link
     * S3Exception} if it marks the cluster's own work.
     */
    public static boolean forwards(String header) {
        checkName(header);
        return HEADERS.contains(header)
                || ((header.startsWith("x-amz-") || header.startsWith("x-cyx-"))
                        && !RESERVED_HEADERS.contains(header));
    }

    /** Returns the path and query of the request to the gateway. */
    public String target() {
        return "/"
                + bucket
                + (key.isEmpty() ? "" : "/" + UriCodec.encodePath(key))
                + (query.parameters().isEmpty() ? "" : "?" + query.canonical(_ -> true));
    }
}
