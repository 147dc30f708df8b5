package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.ObjectNotification;
import java.io.IOException;

/** A destination for notification messages. Thread-safe. */
interface NotificationSink extends AutoCloseable {
    /**
     * Blocks until the destination has accepted the message.
     *
     * @throws IOException if the message may not have been delivered
     */
    void deliver(ObjectNotification notification, String message)
            throws IOException, InterruptedException;

    @Override
    void close();
}
