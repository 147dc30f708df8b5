package io.cyxcloud.s3.http;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** Generates request ids for responses and log lines. Thread-safe. */
final class ResponseIds {
    private final String hostId;

    ResponseIds() {
        byte[] random = new byte[24];
        ThreadLocalRandom.current().nextBytes(random);
        this.hostId = Base64.getEncoder().encodeToString(random);
    }

    /** Returns a new id of 16 hex digits, as in S3. */
    String requestId() {
        return HexFormat.of()
                .toHexDigits(ThreadLocalRandom.current().nextLong())
                .toUpperCase(Locale.ROOT);
    }

    /** Returns the x-amz-id-2 value, which identifies this gateway. */
    String hostId() {
        return hostId;
    }
}
