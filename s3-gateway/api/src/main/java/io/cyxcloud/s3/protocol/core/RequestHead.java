package io.cyxcloud.s3.protocol.core;

/**
 * The request line and headers of a request.
 *
 * @param rawPath the path as sent, without the query string
 */
public record RequestHead(String method, String rawPath, Query query, Headers headers) {
    /** Splits a request target into its path and query. */
    public static RequestHead of(String method, String target, Headers headers) {
        int mark = target.indexOf('?');
        String path = mark < 0 ? target : target.substring(0, mark);
        return new RequestHead(
                method, path, Query.parse(mark < 0 ? null : target.substring(mark + 1)), headers);
    }

    /** Returns the decoded path. */
    public String path() {
        return UriCodec.decode(rawPath);
    }

    /** Whether mc or one of MinIO's SDKs claims to be the sender. Never use it to authorize. */
    public boolean isFromMinioClient() {
        return String.valueOf(headers.first("user-agent")).startsWith("MinIO (");
    }
}
