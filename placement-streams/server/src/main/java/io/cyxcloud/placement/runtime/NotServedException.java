package io.cyxcloud.placement.runtime;

/** Thrown when this process does not, or no longer, serve a partition. */
public final class NotServedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotServedException(int partition) {
        super("partition " + partition + " is not served here");
    }
}
