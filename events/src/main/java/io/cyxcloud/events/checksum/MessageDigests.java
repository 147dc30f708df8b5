package io.cyxcloud.events.checksum;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Creates the JDK's message digests, without their checked exception. */
public final class MessageDigests {
    private MessageDigests() {}

    public static MessageDigest md5() {
        return of("MD5");
    }

    public static MessageDigest sha256() {
        return of("SHA-256");
    }

    /** Creates a digest of an algorithm that every JDK provides. */
    public static MessageDigest of(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
