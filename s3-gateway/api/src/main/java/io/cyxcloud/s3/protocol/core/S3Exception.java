package io.cyxcloud.s3.protocol.core;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rejects a request, and carries everything needed for the error response. It has no stack trace,
 * because it is control flow for client errors and not an invariant violation.
 */
public final class S3Exception extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final S3Error error;
    private final transient Map<String, String> details;
    private final transient Map<String, String> headers;
    private final String denial;

    public S3Exception(S3Error error, String message) {
        this(error, message, Map.of(), Map.of(), message);
    }

    private S3Exception(
            S3Error error,
            String message,
            Map<String, String> details,
            Map<String, String> headers,
            String denial) {
        super(message, null, false, false);
        this.error = error;
        this.details = details;
        this.headers = headers;
        this.denial = denial;
    }

    /**
     * Returns a copy with one more element in the error document. {@link ErrorDetails} adds the
     * elements that only repeat the request.
     */
    public S3Exception with(String element, String value) {
        Map<String, String> more = new LinkedHashMap<>(details);
        more.put(element, value);
        return new S3Exception(error, text(), more, headers, denial);
    }

    public S3Exception with(String element, long value) {
        return with(element, Long.toString(value));
    }

    /** Returns a copy that names the header, parameter or element at fault, and its value. */
    public S3Exception withArgument(String name, String value) {
        return with("ArgumentName", name).with("ArgumentValue", value);
    }

    /** Returns a copy with additional response headers. */
    public S3Exception withHeaders(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new S3Exception(error, text(), details, all, denial);
    }

    /** Returns a copy with the cause of a denial, which is logged but never sent to the client. */
    public S3Exception because(String cause) {
        return new S3Exception(error, text(), details, headers, cause);
    }

    /** Returns why the request was denied, for administrators. Empty for other errors. */
    public String denial() {
        return error.status() == 403 ? denial : "";
    }

    public S3Error error() {
        return error;
    }

    public String text() {
        String message = getMessage();
        return message == null ? error.message() : message;
    }

    /** Returns the additional response headers. */
    public Map<String, String> headers() {
        return headers;
    }

    /** Returns the additional elements of the error document, in order. */
    public Map<String, String> details() {
        return details;
    }
}
