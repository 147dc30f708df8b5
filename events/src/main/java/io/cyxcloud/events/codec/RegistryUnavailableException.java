package io.cyxcloud.events.codec;

import org.jspecify.annotations.Nullable;

/** Thrown when a schema source does not respond or rejects a request. */
public final class RegistryUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RegistryUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
