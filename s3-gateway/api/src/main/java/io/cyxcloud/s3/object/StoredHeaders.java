package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.S3Call;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Builds the response headers that come from an object's metadata. */
final class StoredHeaders {
    /** The headers that a 304 repeats, so that a cache can renew its entry (RFC 9110, 15.4.5). */
    private static final Set<String> FRESHNESS = Set.of("Cache-Control", "Expires");

    private StoredHeaders() {}

    /**
     * Returns the system headers as they were sent, with the request's response-* overrides, and
     * the user metadata.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidRequest for an anonymous override;
     *     InvalidArgument for one with a control character
     */
    static Map<String, String> of(S3Call call, ObjectVersion version) {
        Map<String, String> headers = new TreeMap<>();
        version.attributes().headers().forEach((name, value) -> headers.put(spelling(name), value));
        for (String name : ObjectHeaders.SYSTEM) {
            String parameter = "response-" + name;
            String value = call.query().first(parameter);
            if (value != null) {
                checkOverride(call, parameter, value);
                headers.put(spelling(name), value.trim());
            }
        }
        version.attributes()
                .userMetadata()
                .forEach((name, value) ->
                        headers.put("x-amz-meta-" + name, ObjectHeaders.printable(value)));
        return headers;
    }

    /** Returns the subset of {@link #of} that belongs in a 304 response. */
    static Map<String, String> ofNotModified(S3Call call, ObjectVersion version) {
        Map<String, String> headers = of(call, version);
        headers.keySet().retainAll(FRESHNESS);
        return headers;
    }

    private static void checkOverride(S3Call call, String parameter, String value) {
        if (call.isAnonymous()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Request specific response headers cannot be used for anonymous GET"
                            + " requests.");
        }
        if (!HeaderText.isValid(value)) {
            throw Parameters.invalid(
                    parameter, value, "A header value must not contain control characters.");
        }
    }

    /** Capitalizes standard headers as S3 does, for clients that compare names with case. */
    private static String spelling(String name) {
        return switch (name) {
            case "cache-control" -> "Cache-Control";
            case "content-disposition" -> "Content-Disposition";
            case "content-encoding" -> "Content-Encoding";
            case "content-language" -> "Content-Language";
            case "content-type" -> "Content-Type";
            case "expires" -> "Expires";
            default -> name;
        };
    }
}
