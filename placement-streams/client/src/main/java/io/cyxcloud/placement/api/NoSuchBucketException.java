package io.cyxcloud.placement.api;

/** Signals a read from a bucket that does not exist or was deleted. */
public final class NoSuchBucketException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoSuchBucketException(String message) {
        super(message);
    }
}
