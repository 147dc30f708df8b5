package io.cyxcloud.shardstore.engine.log;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a node's data directory cannot be used. The message is one line for the operator.
 */
public final class StorageDirectoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean rejection;

    public StorageDirectoryException(String message) {
        this(message, null);
    }

    public StorageDirectoryException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    private StorageDirectoryException(
            String message, @Nullable Throwable cause, boolean rejection) {
        super(message, cause);
        this.rejection = rejection;
    }

    /** Returns an exception for a directory that is intact but that this node may not use now. */
    public static StorageDirectoryException rejection(String message) {
        return new StorageDirectoryException(message, null, true);
    }

    /**
     * Returns whether the directory is owned or in use by another node, as opposed to unreadable.
     */
    public boolean isRejection() {
        return rejection;
    }
}
