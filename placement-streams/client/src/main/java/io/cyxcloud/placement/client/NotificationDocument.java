package io.cyxcloud.placement.client;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.value.Bytes;

/**
 * Encodes a bucket's notification configuration in the event log's format, for the same reason as
 * {@link LifecycleDocument}.
 */
public final class NotificationDocument {
    private static final AvroCodec<BucketNotifications> CODEC =
            AvroCodec.forEvents(BucketNotifications.class);

    private NotificationDocument() {}

    public static Bytes of(BucketNotifications notifications) {
        return Bytes.copyOf(CODEC.encode(notifications));
    }

    public static BucketNotifications read(Bytes document) {
        return CODEC.decode(document.toArray());
    }
}
