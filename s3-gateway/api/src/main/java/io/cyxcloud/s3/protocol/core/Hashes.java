package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.checksum.MessageDigests;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Hashes in hex, and the HMACs of request signatures. */
public final class Hashes {
    /** SHA-256 of the empty string, in hex. */
    public static final String EMPTY_SHA256 =
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    private Hashes() {}

    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    public static byte[] hmacSha256(byte[] key, String text) {
        return MessageDigests.hmacSha256(key, HeaderText.bytes(text));
    }

    /** Computes the HMAC that Signature Version 2 uses. */
    public static byte[] hmacSha1(String key, String text) {
        return MessageDigests.hmac(
                "HmacSHA1", key.getBytes(StandardCharsets.UTF_8), HeaderText.bytes(text));
    }

    /** Compares two strings in time that does not depend on where they differ. */
    public static boolean constantTimeEquals(String a, String b) {
        return MessageDigest.isEqual(
                a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));
    }
}
