package io.cyxcloud.s3.encryption.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The server-side encryption that a request's headers specify for a new object. */
public sealed interface RequestedEncryption {
    String METHOD = "x-amz-server-side-encryption";
    String KEY_ID = METHOD + "-aws-kms-key-id";
    String CONTEXT = METHOD + "-context";
    String BUCKET_KEY = METHOD + "-bucket-key-enabled";

    /** No encryption is specified, so the bucket's default applies. */
    record Unspecified(boolean bucketKey) implements RequestedEncryption {}

    /** Encryption with the cluster's own key (SSE-S3). */
    record SseS3() implements RequestedEncryption {}

    /**
     * Encryption with a key from the key management service (SSE-KMS).
     *
     * @param name null for the default key
     * @param context the encryption context in Base64, as sent; empty if there is none
     */
    record SseKms(@Nullable String name, String context, boolean bucketKey)
            implements RequestedEncryption {}

    /** Encryption with a customer-provided key (SSE-C). */
    record SseC(CustomerKey key) implements RequestedEncryption {}

    /**
     * Parses the encryption headers.
     *
     * @throws S3Exception InvalidArgument; NotImplemented for dual-layer encryption; or an error
     *     from {@link CustomerKey#of}
     */
    static RequestedEncryption of(Headers headers) {
        String method = headers.first(METHOD);
        CustomerKey customer = CustomerKey.of(headers);
        if (customer != null && method != null) {
            throw invalid(
                    METHOD,
                    method,
                    "Server Side Encryption with Customer provided key is incompatible with the"
                            + " encryption method specified");
        }
        boolean bucketKey = "true".equalsIgnoreCase(headers.first(BUCKET_KEY));
        if ("aws:kms".equals(method)) {
            return new SseKms(headers.first(KEY_ID), context(headers), bucketKey);
        }
        if ("aws:kms:dsse".equals(method)) {
            throw S3Error.NOT_IMPLEMENTED.failure(
                    "Dual-layer encryption (aws:kms:dsse) is not implemented. Use aws:kms.");
        }
        if (method != null && !method.equals("AES256")) {
            throw invalid(METHOD, method, "The encryption method specified is not supported");
        }
        for (String name : new String[] {KEY_ID, CONTEXT}) {
            String value = headers.first(name);
            if (value != null) {
                throw invalid(
                        name,
                        value,
                        "Server Side Encryption with AWS KMS managed key requires HTTP header"
                                + " x-amz-server-side-encryption : aws:kms");
            }
        }
        if (customer != null) {
            return new SseC(customer);
        }
        return method == null ? new Unspecified(bucketKey) : new SseS3();
    }

    private static String context(Headers headers) {
        String sent = headers.first(CONTEXT);
        if (sent == null) {
            return "";
        }
        try {
            JsonNode pairs = Json.MAPPER.readTree(Base64.getDecoder().decode(sent));
            if (pairs.isObject() && pairs.valueStream().allMatch(JsonNode::isTextual)) {
                return sent;
            }
        } catch (IllegalArgumentException | IOException e) {
            // rejected below
        }
        throw invalid(
                CONTEXT,
                sent,
                "The header is not a Base64-encoded UTF-8 string holding JSON with the encryption"
                        + " context key-value pairs");
    }

    private static S3Exception invalid(String name, String value, String message) {
        return S3Error.INVALID_ARGUMENT
                .failure(message)
                .with("ArgumentName", name)
                .with("ArgumentValue", value);
    }
}
