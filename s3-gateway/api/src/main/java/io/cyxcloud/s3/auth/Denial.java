package io.cyxcloud.s3.auth;

import io.cyxcloud.s3.protocol.core.S3Error;

/** A decision against a request. It is explained on demand, from the policies that decided it. */
public interface Denial {
    /** Returns the cause, which only administrators may see. */
    String cause();

    /** Throws AccessDenied. */
    default void reject() {
        throw S3Error.ACCESS_DENIED.failure().because(cause());
    }
}
