package io.cyxcloud.placement.clone;

import io.cyxcloud.placement.api.query.Rejection;

/** A change of a snapshot or fork was rejected. The message is meant for its user. */
public final class CloneException extends RuntimeException {
    private final Rejection reason;

    CloneException(Rejection reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Rejection reason() {
        return reason;
    }
}
