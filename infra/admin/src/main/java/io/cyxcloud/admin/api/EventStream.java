package io.cyxcloud.admin.api;

/** The response of an endpoint that sends server-sent events. */
public interface EventStream {
    /** Receives JSON documents. It is called on the source's thread, so it must not block. */
    interface Listener {
        void onEvent(String event);

        /** Returns whether the reader is so far behind that more events may end its stream. */
        default boolean isBehind() {
            return false;
        }

        /** Called when no more events will be delivered. */
        void onEnd();
    }

    /**
     * Starts the delivery. Both this method and its result may block.
     *
     * @return ends the delivery
     * @throws AdminException if there are too many listeners
     */
    Runnable subscribe(Listener listener);
}
