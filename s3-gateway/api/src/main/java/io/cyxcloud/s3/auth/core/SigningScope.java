package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.Hashes;
import java.nio.charset.StandardCharsets;

/**
 * SigV4's credential scope.
 *
 * @param date {@code yyyyMMdd}
 */
public record SigningScope(String date, String region, String service) {
    public static final String TERMINATOR = "aws4_request";

    public String text() {
        return date + "/" + region + "/" + service + "/" + TERMINATOR;
    }

    /** Derives the signing key through SigV4's chain of four HMACs. */
    public SigningKey key(String secretKey) {
        byte[] seed = ("AWS4" + secretKey).getBytes(StandardCharsets.UTF_8);
        byte[] dateKey = Hashes.hmacSha256(seed, date);
        byte[] regionKey = Hashes.hmacSha256(dateKey, region);
        byte[] serviceKey = Hashes.hmacSha256(regionKey, service);
        return new SigningKey(Hashes.hmacSha256(serviceKey, TERMINATOR));
    }
}
