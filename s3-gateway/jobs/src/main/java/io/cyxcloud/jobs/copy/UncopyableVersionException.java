package io.cyxcloud.jobs.copy;

import java.net.ProtocolException;

/** A version has a property that its copy cannot have, so another attempt would fail as well. */
public final class UncopyableVersionException extends ProtocolException {
    private static final long serialVersionUID = 1L;

    private final boolean isLossAtTarget;

    /** For a version that no target could receive. */
    public UncopyableVersionException(String reason) {
        this(reason, false);
    }

    UncopyableVersionException(String reason, boolean isLossAtTarget) {
        super(reason);
        this.isLossAtTarget = isLossAtTarget;
    }

    /** Returns whether the target has accepted a copy, but not kept one of its attributes. */
    public boolean isLossAtTarget() {
        return isLossAtTarget;
    }
}
