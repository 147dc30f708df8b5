package io.cyxcloud.s3.auth.core;

import org.jspecify.annotations.Nullable;

/** The authenticated sender of a request, and how its signature covers the body. */
public sealed interface Authentication {
    PayloadMode payload();

    /** A request with a valid signature. The caller must still verify the body. */
    sealed interface Signed extends Authentication permits SigV4.Verified, Unchained {
        Credential credential();

        SigningMethod method();

        /** Returns the mode that the signer chose. The holder of a URL may send another. */
        default PayloadMode signedPayload() {
            return payload();
        }
    }

    /** A signature that cannot seed chunk signatures: Version 2, or that of a form's policy. */
    record Unchained(Credential credential, SigningMethod method, PayloadMode payload)
            implements Signed {}

    /** An unsigned request. */
    record Anonymous(PayloadMode payload) implements Authentication {
        static Anonymous of(@Nullable String contentSha256) {
            return new Anonymous(PayloadMode.parse(contentSha256));
        }
    }
}
