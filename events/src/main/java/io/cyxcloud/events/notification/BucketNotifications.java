package io.cyxcloud.events.notification;

import java.util.List;

/**
 * The event notification configuration of a bucket. It includes the bucket's name and owner because
 * object partitions know buckets only by id.
 *
 * @param bucket bucket name
 * @param owner owner id of the bucket
 */
public record BucketNotifications(String bucket, String owner, List<NotificationRule> rules) {
    /** S3's limit. */
    public static final int RULES_MAX = 100;

    /** The configuration of a bucket without notifications. */
    public static final BucketNotifications NONE = new BucketNotifications("", "", List.of());

    public BucketNotifications {
        rules = List.copyOf(rules);
    }
}
