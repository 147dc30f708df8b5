package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.Hashes;

/** A SigV4 signing key derived for one scope. The key is never printed. */
public final class SigningKey {
    private final byte[] key;

    SigningKey(byte[] key) {
        this.key = key;
    }

    /** Returns the signature in hex. */
    public String sign(String stringToSign) {
        return Hashes.hex(Hashes.hmacSha256(key, stringToSign));
    }

    @Override
    public String toString() {
        return "SigningKey[...]";
    }
}
