package io.cyxcloud.s3.notification;

import io.cyxcloud.events.log.KafkaAccess;
import java.io.IOException;

/** A destination for notification messages. Thread-safe. */
public interface NotificationSink extends AutoCloseable {
    /** Returns a sink that connects on first use. The caller must close it. */
    static NotificationSink open(TargetAddress address, KafkaAccess kafka) {
        return switch (address) {
            case TargetAddress.Webhook webhook -> new WebhookTarget(webhook);
            case TargetAddress.KafkaTopic(var topic) -> new KafkaTarget(kafka, topic);
        };
    }

    /**
     * Blocks until the destination has accepted the message.
     *
     * @param key the bucket and the object key, joined by a slash
     * @throws IOException if the message may not have been delivered
     */
    void deliver(String key, String message) throws IOException, InterruptedException;

    @Override
    void close();
}
