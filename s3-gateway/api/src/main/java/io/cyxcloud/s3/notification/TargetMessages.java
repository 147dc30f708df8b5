package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.notification.core.NotificationFormatter;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the messages for targets. Those in MinIO's form have the object's metadata, which is read
 * only now, because a purge does not erase the notifications topic. Blocking and thread-safe.
 */
public record TargetMessages(Metadata metadata, String region) {
    /** Returns a notification's JSON. Throws {@link IOException} while metadata is unavailable. */
    public String format(ObjectNotification event) throws IOException {
        if (event.minioMetadata() == null || event.etag() == null || event.upload() != null) {
            return NotificationFormatter.message(event, region);
        }
        try {
            return NotificationFormatter.message(
                    metadata.bucket(event.bucket())
                            .filter(bucket -> bucket.owner().equals(event.owner()))
                            .map(bucket -> written(bucket.bucket(), event))
                            .filter(row -> row.version().etag().equals(event.etag()))
                            .map(row -> event.withMinioMetadata(shown(row.version().attributes())))
                            .orElse(event),
                    region);
        } catch (NoSuchBucketException _) {
            return NotificationFormatter.message(event, region);
        } catch (MetadataUnavailableException e) {
            throw new IOException("cannot read the object's metadata: " + e.getMessage(), e);
        }
    }

    /** Reads the history if the version may have been replaced or deleted since. */
    private @Nullable ObjectRow written(BucketId bucket, ObjectNotification event) {
        VersionName name = event.version() == null ? null : VersionName.parse(event.version());
        ObjectRow row = metadata.find(bucket, event.key(), name).row();
        if (row != null && (!row.nullVersion() || row.sinceMs() <= event.atMs())) {
            return row;
        }
        try {
            return metadata.findAsOf(bucket, event.key(), event.atMs()).row();
        } catch (OutOfHistoryException _) {
            return row != null && row.modifiedMs() <= event.atMs() ? row : null;
        }
    }

    /**
     * Returns the metadata for a message. That of an SSE-C object is only for those with its key.
     */
    static Map<String, String> shown(ObjectAttributes object) {
        return object.encryption() instanceof Encryption.CustomerKeyEncryption
                ? Map.of()
                : ObjectNotification.minioMetadata(object.headers(), object.userMetadata());
    }
}
