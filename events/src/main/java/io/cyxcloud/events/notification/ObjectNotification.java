package io.cyxcloud.events.notification;

import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.UploadId;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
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
 * @param minioMetadata see {@link #minioMetadata(Map, Map)}; null unless the message has MinIO's
 *     form, and empty in the log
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
        RequestOrigin origin,
        @Nullable Map<String, String> minioMetadata) {
    /**
     * The header of an object event that clients can listen to. It has what the event alone does
     * not show: the {@link EventType#text}, and in a versioned bucket a space and the S3 version
     * id.
     */
    public static final String HEADER = "cyx-s3-event";

    /** mc finds user metadata only under Go's spelling of header names. */
    private static final Pattern WORD_START = Pattern.compile("(?<![^-])[a-z]");

    /** Merges a version's stored headers and its user metadata, named as in MinIO's messages. */
    public static Map<String, String> minioMetadata(
            Map<String, String> headers, Map<String, String> userMetadata) {
        Map<String, String> all = new TreeMap<>(headers);
        new TreeMap<>(userMetadata)
                .forEach((name, value) ->
                        all.put(
                                WORD_START
                                        .matcher("x-amz-meta-" + name)
                                        .replaceAll(
                                                first -> first.group().toUpperCase(Locale.ROOT)),
                                value));
        return all;
    }

    public ObjectNotification withMinioMetadata(Map<String, String> value) {
        return new ObjectNotification(
                target,
                rule,
                event,
                bucket,
                owner,
                key,
                version,
                sizeBytes,
                etag,
                sequencer,
                atMs,
                upload,
                partNumber,
                storageClass,
                annotation,
                origin,
                value);
    }
}
