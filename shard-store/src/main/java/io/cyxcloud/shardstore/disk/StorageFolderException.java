package io.cyxcloud.shardstore.disk;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a node's data directory cannot be used. The message is one line for the operator.
 */
public final class StorageFolderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean refusal;

    public StorageFolderException(String message) {
        this(message, null);
    }

    public StorageFolderException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    private StorageFolderException(String message, @Nullable Throwable cause, boolean refusal) {
        super(message, cause);
        this.refusal = refusal;
    }

    /**
 * Returns an exception for a directory that is intact but that this node may not use now.
 */
    public static StorageFolderException refusal(String message) {
        return new StorageFolderException(message, null, true);
    }

    /**
 * Returns whether the directory is owned or in use by another node, as opposed to unreadable.
 */
    public boolean isRefusal() {
        return refusal;
    }
}
