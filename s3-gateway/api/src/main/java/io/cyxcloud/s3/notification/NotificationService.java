package io.cyxcloud.s3.notification;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.s3.notification.TargetAddress.KafkaTopic;
import io.cyxcloud.s3.notification.TargetAddress.Webhook;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Delivers S3 event notifications to the configured targets, at least once and in order per key.
 * Any number of processes can share the work.
 */
public final class NotificationService implements AutoCloseable {
    private final List<TargetFeed> feeds = new ArrayList<>();

    private NotificationService() {}

    /**
     * Starts one feed per target.
     *
     * @param targets the target addresses by name
     * @param region the region to report in messages
     */
    public static NotificationService start(
            Map<String, TargetAddress> targets, KafkaAccess kafka, String region) {
        NotificationService notifications = new NotificationService();
        try {
            targets.forEach((name, address) ->
                    notifications.feeds.add(
                            new TargetFeed(name, open(address, kafka), kafka, region)));
            return notifications;
        } catch (RuntimeException e) {
            notifications.close();
            throw e;
        }
    }

    private static NotificationSink open(TargetAddress address, KafkaAccess kafka) {
        return switch (address) {
            case Webhook(var uri) -> new WebhookTarget(uri);
            case KafkaTopic(var topic) -> new KafkaTarget(kafka, topic);
        };
    }

    @Override
    public void close() {
        feeds.forEach(TargetFeed::close);
    }
}
