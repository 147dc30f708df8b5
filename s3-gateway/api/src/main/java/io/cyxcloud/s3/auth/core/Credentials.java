package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.value.Quota;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Looks up access keys. Implementations are thread-safe and do not block. */
public interface Credentials {
    /**
     * Returns the credential of an active access key, even if it has expired. To authenticate a
     * request, use {@link #require}.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception ServiceUnavailable until the access keys
     *     have been loaded
     */
    Optional<Credential> find(String accessKey);

    /**
     * Returns the credential of a temporary key.
     *
     * @param token the key's session token
     * @param nowMs Unix ms
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidToken, ExpiredToken, or
     *     ServiceUnavailable as for {@link #find}
     */
    default Credential temporary(String accessKey, String token, long nowMs) {
        throw S3Error.INVALID_TOKEN.failure();
    }

    /**
     * Returns the credential that a request names.
     *
     * @param token the session token; null for a long-term key
     * @param nowMs Unix ms
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidAccessKeyId, InvalidToken,
     *     ExpiredToken, or ServiceUnavailable as for {@link #find}
     */
    default Credential require(String accessKey, @Nullable String token, long nowMs) {
        if (token != null) {
            return temporary(accessKey, token, nowMs);
        }
        Credential found =
                find(accessKey)
                        .orElseThrow(() ->
                                S3Error.INVALID_ACCESS_KEY_ID
                                        .failure()
                                        .with("AWSAccessKeyId", accessKey));
        long expiresMs = expiresMs(found);
        if (nowMs >= expiresMs) {
            throw S3Error.INVALID_ACCESS_KEY_ID
                    .failure("The access key expired at " + IsoTime.format(expiresMs) + ".")
                    .with("AWSAccessKeyId", accessKey);
        }
        return found;
    }

    /**
     * Returns when the long-term key behind a credential expires, in Unix ms; {@link
     * Long#MAX_VALUE} if it does not. Nothing that derives from the credential may last longer.
     */
    default long expiresMs(Credential credential) {
        return Long.MAX_VALUE;
    }

    /** Returns the owner. Its id serves as the display name if it has none. */
    Owner owner(String ownerId);

    /** Returns the quota that applies to all buckets of an owner together. */
    default Quota quota(String ownerId) {
        return Quota.NONE;
    }
}
