package io.cyxcloud.s3.auth.core;

import org.jspecify.annotations.Nullable;

/** The authenticated sender of a request, and how its signature covers the body. */
public sealed interface Authentication
        permits SigV4.Verified, Authentication.SignedForm, Authentication.Anonymous {
    PayloadMode payload();

    /** A form upload with a signed policy. The signature does not cover the body. */
    record SignedForm(Credential credential) implements Authentication {
        @Override
        public PayloadMode payload() {
            return new PayloadMode.Unsigned();
        }
    }

    /** An unsigned request. */
    record Anonymous(PayloadMode payload) implements Authentication {
        static Anonymous of(@Nullable String contentSha256) {
            return new Anonymous(PayloadMode.parse(contentSha256));
        }
    }
}
