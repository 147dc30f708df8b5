package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Signs the requests that this program sends, with Signature Version 4.
 *
 * @param sessionToken null for a long-term key
 */
public record RequestSigner(
        String accessKey,
        String secretKey,
        @Nullable String sessionToken,
        String region,
        String service) {
    /**
     * Returns the headers to add to a request. All of its headers are signed, and must include
     * Host.
     *
     * @param payloadHash the body's SHA-256 in hex, or {@code UNSIGNED-PAYLOAD}
     * @param nowMs Unix ms
     */
    public Map<String, String> sign(RequestHead head, String payloadHash, long nowMs) {
        String amzDate = AmzDate.format(nowMs);
        Map<String, String> added =
                new TreeMap<>(Map.of("x-amz-date", amzDate, SigV4.CONTENT_SHA256, payloadHash));
        if (sessionToken != null) {
            added.put("x-amz-security-token", sessionToken);
        }
        List<Map.Entry<String, String>> fields = new ArrayList<>(added.entrySet());
        for (String name : head.headers().names()) {
            head.headers().all(name).forEach(value -> fields.add(Map.entry(name, value)));
        }
        RequestHead signed =
                new RequestHead(head.method(), head.rawPath(), head.query(), Headers.of(fields));
        List<String> names = List.copyOf(signed.headers().names());
        SigningScope scope =
                new SigningScope(amzDate.substring(0, amzDate.indexOf('T')), region, service);
        String signature =
                scope.key(secretKey)
                        .sign(
                                CanonicalRequest.stringToSign(
                                        CanonicalRequest.of(signed, names, payloadHash),
                                        amzDate,
                                        scope));
        added.put(
                "authorization",
                "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                        .formatted(
                                SigV4.ALGORITHM,
                                accessKey,
                                scope.text(),
                                String.join(";", names),
                                signature));
        return added;
    }

    /**
     * Returns the query string of a presigned URL.
     *
     * @param head a request whose only header is Host
     * @param nowMs Unix ms
     */
    public String presign(RequestHead head, long seconds, long nowMs) {
        String amzDate = AmzDate.format(nowMs);
        SigningScope scope =
                new SigningScope(amzDate.substring(0, amzDate.indexOf('T')), region, service);
        List<Query.Parameter> parameters = new ArrayList<>(head.query().parameters());
        parameters.add(new Query.Parameter("X-Amz-Algorithm", SigV4.ALGORITHM));
        parameters.add(new Query.Parameter("X-Amz-Credential", accessKey + "/" + scope.text()));
        parameters.add(new Query.Parameter("X-Amz-Date", amzDate));
        parameters.add(new Query.Parameter("X-Amz-Expires", Long.toString(seconds)));
        parameters.add(new Query.Parameter("X-Amz-SignedHeaders", "host"));
        if (sessionToken != null) {
            parameters.add(new Query.Parameter("X-Amz-Security-Token", sessionToken));
        }
        Query query = new Query(parameters);
        String canonical =
                CanonicalRequest.of(
                        new RequestHead(head.method(), head.rawPath(), query, head.headers()),
                        List.of("host"),
                        PayloadMode.UNSIGNED);
        String signature =
                scope.key(secretKey).sign(CanonicalRequest.stringToSign(canonical, amzDate, scope));
        return query.canonical(_ -> true)
                + "&"
                + CanonicalRequest.SIGNATURE_PARAMETER
                + "="
                + signature;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "RequestSigner[" + accessKey + "]";
    }
}
