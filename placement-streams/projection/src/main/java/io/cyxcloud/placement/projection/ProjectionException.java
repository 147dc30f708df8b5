package io.cyxcloud.placement.projection;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the projection cannot continue and a retry will not help. The message describes the
 * remedy.
 */
public final class ProjectionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ProjectionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
