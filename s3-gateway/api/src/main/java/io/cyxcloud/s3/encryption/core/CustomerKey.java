package io.cyxcloud.s3.encryption.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A customer-provided encryption key (SSE-C) from a request's headers. The key never appears in a
 * response or a string representation.
 */
public final class CustomerKey {
    private static final String REQUEST_PREFIX = "x-amz-server-side-encryption-customer-";
    private static final String COPY_SOURCE_PREFIX =
            "x-amz-copy-source-server-side-encryption-customer-";
    private static final String CIPHER = "AES256";
    private static final int KEY_BYTES = 32;

    private static final Pattern KEY_LINE =
            Pattern.compile(
                    "(?m)^((?:%s|%s)key):.*$".formatted(REQUEST_PREFIX, COPY_SOURCE_PREFIX));

    private static final Pattern KEY_PARAMETER =
            Pattern.compile("(-customer-key=)[^&\\n]*", Pattern.CASE_INSENSITIVE);

    private final byte[] key;
    private final String md5;

    private CustomerKey(byte[] key, String md5) {
        this.key = key;
        this.md5 = md5;
    }

    /**
     * Returns the key for the object being written or read, or null if the headers have none.
     *
     * @throws S3Exception InvalidArgument or InvalidEncryptionAlgorithmError
     */
    public static @Nullable CustomerKey of(Headers headers) {
        return of(headers, REQUEST_PREFIX);
    }

    /** Returns the key for the source of a copy, or null if the headers have none. */
    public static @Nullable CustomerKey ofSource(Headers headers) {
        return of(headers, COPY_SOURCE_PREFIX);
    }

    /** Returns a copy of the key's 32 bytes. */
    public byte[] content() {
        return key.clone();
    }

    /** Returns the response headers, which identify the key only by its MD5. */
    public Map<String, String> responseHeaders() {
        return Map.of(REQUEST_PREFIX + "algorithm", CIPHER, REQUEST_PREFIX + "key-MD5", md5);
    }

    /** Redacts keys from a canonical request, because clients log the errors that contain it. */
    public static String redact(String canonical) {
        String headersHidden = KEY_LINE.matcher(canonical).replaceAll("$1:(hidden)");
        return KEY_PARAMETER.matcher(headersHidden).replaceAll("$1(hidden)");
    }

    @Override
    public String toString() {
        return "CustomerKey";
    }

    private static @Nullable CustomerKey of(Headers headers, String prefix) {
        boolean named =
                headers.has(prefix + "algorithm")
                        || headers.has(prefix + "key")
                        || headers.has(prefix + "key-md5");
        return named ? parse(headers, prefix) : null;
    }

    private static CustomerKey parse(Headers headers, String prefix) {
        String cipher = headers.first(prefix + "algorithm");
        String key = headers.first(prefix + "key");
        String md5 = headers.first(prefix + "key-md5");
        if (cipher == null) {
            throw invalid(prefix + "algorithm", "must provide a valid encryption algorithm.", null);
        }
        if (!cipher.equals(CIPHER)) {
            throw S3Error.INVALID_ENCRYPTION_ALGORITHM
                    .failure()
                    .with("ArgumentName", prefix + "algorithm")
                    .with("ArgumentValue", cipher);
        }
        if (key == null) {
            throw invalid(prefix + "key", "must provide an appropriate secret key.", null);
        }
        byte[] bytes = decoded(key);
        if (bytes.length != KEY_BYTES) {
            throw invalid(prefix + "key", null, "The secret key was invalid for the algorithm.");
        }
        if (md5 == null) {
            throw invalid(
                    prefix + "key-md5",
                    "must provide the client calculated MD5 of the secret key.",
                    null);
        }
        String computed = Base64.getEncoder().encodeToString(MessageDigests.md5().digest(bytes));
        if (!computed.equals(md5)) {
            throw invalid(
                    prefix + "key-md5",
                    null,
                    "The calculated MD5 hash of the key did not match the hash that was provided.");
        }
        return new CustomerKey(bytes, md5);
    }

    private static byte[] decoded(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    /** Builds an error that does not echo the header's value, which may be the key. */
    private static S3Exception invalid(
            String header, @Nullable String requirement, @Nullable String message) {
        return S3Error.INVALID_ARGUMENT
                .failure(
                        message != null
                                ? message
                                : "Requests specifying Server Side Encryption with Customer"
                                        + " provided keys "
                                        + requirement)
                .with("ArgumentName", header);
    }
}
