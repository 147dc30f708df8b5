package io.cyxcloud.events.notification;

import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.UploadId;
import org.jspecify.annotations.Nullable;

/**
 * One S3 event notification for one target.
 *
 * @param target target name, as configured by the operator
 * @param rule id of the notification rule that matched
 * @param event event type; never a wildcard
 * @param bucket bucket name
 * @param owner owner id of the bucket
 * @param version S3 version id; null if the bucket was never versioned
 * @param sizeBytes object size in bytes; null if nothing was written
 * @param etag ETag without quotes; null if nothing was written
 * @param sequencer orders the events of a key; a later event has a higher value
 * @param atMs log time of the event, Unix ms
 * @param upload multipart upload id for an event about an upload; otherwise null
 * @param partNumber part number for an event about a part; otherwise null
 * @param storageClass the new storage class; null unless the event is a lifecycle transition
 * @param annotation the annotation for an event about one; otherwise null
 * @param origin the cause of the event
 */
public record ObjectNotification(
        String target,
        String rule,
        EventType event,
        String bucket,
        String owner,
        String key,
        @Nullable String version,
        @Nullable Long sizeBytes,
        @Nullable String etag,
        long sequencer,
        long atMs,
        @Nullable UploadId upload,
        @Nullable Integer partNumber,
        @Nullable String storageClass,
        @Nullable NotifiedAnnotation annotation,
        RequestOrigin origin) {}
