package io.cyxcloud.placement.api;

import org.jspecify.annotations.Nullable;

/**
 * Signals that metadata did not respond within the deadline. A read can be retried. A command may
 * or may not take effect.
 */
public final class MetadataUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MetadataUnavailableException(String message) {
        super(message);
    }

    public MetadataUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
