package io.cyxcloud.s3.request;

import io.cyxcloud.events.access.AccessRecord;

/** Observes every request. Implementations must be thread-safe and must not block or throw. */
@FunctionalInterface
public interface RequestListener {
    /**
     * Called on the thread that is about to handle the request. That thread handles no other
     * request.
     */
    default void onStarted(String requestId) {}

    /**
     * Called on the same thread when the request ends. A request that was not admitted gets only
     * this call.
     */
    void onCompleted(AccessRecord request);
}
