package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.Headers;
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

    /** Omits the secret. */
    @Override
    public String toString() {
        return "RequestSigner[" + accessKey + "]";
    }
}
