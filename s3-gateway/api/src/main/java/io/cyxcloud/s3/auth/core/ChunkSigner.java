package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.Hashes;

/**
 * Computes the chain of chunk signatures of one body. Each signature covers the previous one, and
 * the first covers the request's signature. Not thread-safe.
 */
public final class ChunkSigner {
    private final SigningKey key;
    private final SigningScope scope;
    private final String amzDate;
    private String previous;

    /**
     * Starts a chain.
     *
     * @param seed the request's signature
     */
    public ChunkSigner(SigningKey key, SigningScope scope, String amzDate, String seed) {
        this.key = key;
        this.scope = scope;
        this.amzDate = amzDate;
        this.previous = seed;
    }

    public static ChunkSigner of(SigV4.Verified request) {
        return new ChunkSigner(
                request.key(), request.scope(), request.amzDate(), request.signature());
    }

    /** Returns the signature of the next chunk, given the hex SHA-256 of its data. */
    public String chunk(String dataSha256) {
        previous =
                key.sign(
                        String.join(
                                "\n",
                                "AWS4-HMAC-SHA256-PAYLOAD",
                                amzDate,
                                scope.text(),
                                previous,
                                Hashes.EMPTY_SHA256,
                                dataSha256));
        return previous;
    }

    /** Returns the signature of the trailer, given as one {@code name:value\n} line per header. */
    public String trailer(String canonicalTrailer) {
        previous =
                key.sign(
                        String.join(
                                "\n",
                                "AWS4-HMAC-SHA256-TRAILER",
                                amzDate,
                                scope.text(),
                                previous,
                                MessageDigests.sha256Hex(canonicalTrailer)));
        return previous;
    }
}
