package io.cyxcloud.s3.listing.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The ListObjectsV2 continuation token: a format byte and the previous page's last key, in URL-safe
 * Base64.
 */
public final class ContinuationToken {
    private static final byte FORMAT_VERSION = 1;

    private ContinuationToken() {}

    public static String encode(String startAfter) {
        byte[] key = startAfter.getBytes(StandardCharsets.UTF_8);
        byte[] token = ByteBuffer.allocate(1 + key.length).put(FORMAT_VERSION).put(key).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    /**
     * Returns the key after which the page starts.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument
     */
    public static String decode(String token) {
        try {
            ByteBuffer raw = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
            if (raw.hasRemaining() && raw.get() == FORMAT_VERSION) {
                return StandardCharsets.UTF_8.newDecoder().decode(raw).toString();
            }
        } catch (IllegalArgumentException | CharacterCodingException e) {
            // rejected below
        }
        throw S3Error.INVALID_ARGUMENT
                .failure("The continuation token provided is incorrect")
                .with("ArgumentName", "continuation-token");
    }
}
