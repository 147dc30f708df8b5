package io.cyxcloud.s3.notification.core;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.NotifiedAnnotation;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats notification configurations and event messages as S3 does. */
public final class NotificationFormatter {
    private static final String VERSION = "2.1";
    private static final String TRANSITION_VERSION = "2.3";
    private static final String SCHEMA_VERSION = "1.0";

    private NotificationFormatter() {}

    /** Returns the configuration as XML, with elements in S3's order. */
    public static String document(List<NotificationRule> rules) {
        XmlWriter xml = XmlWriter.document("NotificationConfiguration");
        for (NotificationRule rule : rules) {
            String kind = rule.arn().split(":", -1)[2].equals("sns") ? "Topic" : "Queue";
            xml.open(kind + "Configuration").text("Id", rule.id()).text(kind, rule.arn());
            for (EventType event : rule.events()) {
                xml.text("Event", NotificationParser.EVENT_PREFIX + event.text());
            }
            if (rule.prefix() != null || rule.suffix() != null) {
                xml.open("Filter").open("S3Key");
                filter(xml, rule.isMinio() ? "prefix" : "Prefix", rule.prefix());
                filter(xml, rule.isMinio() ? "suffix" : "Suffix", rule.suffix());
                xml.close().close();
            }
            xml.close();
        }
        return xml.finish();
    }

    private static void filter(XmlWriter xml, String name, @Nullable String value) {
        if (value != null) {
            xml.open("FilterRule").text("Name", name).text("Value", value).close();
        }
    }

    /** Returns the JSON message for a target, with a single record. */
    public static String message(ObjectNotification notification, String region) {
        String key = notification.key();
        if (notification.minioMetadata() == null) {
            return records(notification, region, encoded(key)).toString();
        }
        return records(notification, region, encoded(key).replace("/", "%2F"))
                .put("EventName", NotificationParser.EVENT_PREFIX + notification.event().text())
                .put("Key", notification.bucket() + "/" + key)
                .toString();
    }

    /** Returns the line for a listener. As in MinIO, its key is not encoded. */
    public static String line(ObjectNotification notification, String region) {
        return records(notification, region, notification.key()) + "\n";
    }

    private static ObjectNode records(ObjectNotification notification, String region, String key) {
        ObjectNode message = JsonNodeFactory.instance.objectNode();
        ObjectNode event = message.putArray("Records").addObject();
        event.put("eventVersion", VERSION)
                .put("eventSource", "aws:s3")
                .put("awsRegion", region)
                .put("eventTime", IsoTime.format(notification.atMs()))
                .put("eventName", notification.event().text());
        RequestOrigin origin = notification.origin();
        event.putObject("userIdentity").put("principalId", origin.principal());
        event.putObject("requestParameters").put("sourceIPAddress", origin.sourceAddress());
        event.putObject("responseElements").put("x-amz-request-id", origin.requestId());
        ObjectNode s3 = event.putObject("s3");
        s3.put("s3SchemaVersion", SCHEMA_VERSION).put("configurationId", notification.rule());
        ObjectNode bucket = s3.putObject("bucket");
        bucket.put("name", notification.bucket())
                .put("arn", "arn:aws:s3:::" + notification.bucket());
        bucket.putObject("ownerIdentity").put("principalId", notification.owner());
        ObjectNode object = s3.putObject("object");
        object.put("key", key);
        if (notification.sizeBytes() != null) {
            object.put("size", notification.sizeBytes());
        }
        if (notification.etag() != null) {
            object.put("eTag", notification.etag());
        }
        if (notification.version() != null) {
            object.put("versionId", notification.version());
        }
        object.put("sequencer", "%016X".formatted(notification.sequencer()));
        if (notification.upload() != null) {
            ObjectNode upload = s3.putObject("multipartUpload");
            upload.put("uploadId", notification.upload().toString());
            if (notification.partNumber() != null) {
                upload.put("partNumber", notification.partNumber());
            }
        }
        if (notification.storageClass() != null) {
            event.put("eventVersion", TRANSITION_VERSION)
                    .putObject("lifecycleEventData")
                    .putObject("transitionEventData")
                    .put("destinationStorageClass", notification.storageClass());
        }
        NotifiedAnnotation annotation = notification.annotation();
        if (annotation != null) {
            s3.putArray("objectAnnotation")
                    .addObject()
                    .put("name", annotation.name())
                    .put("size", annotation.sizeBytes())
                    .put("eTag", annotation.etag());
        }
        Map<String, String> metadata = notification.minioMetadata();
        if (metadata != null) {
            event.put("eventVersion", "2.0")
                    .put("eventSource", "minio:s3")
                    .put(
                            "eventName",
                            NotificationParser.EVENT_PREFIX + notification.event().text());
            event.withObjectProperty("requestParameters")
                    .put("principalId", origin.principal())
                    .put("region", region);
            event.putObject("source")
                    .put("host", origin.sourceAddress())
                    .put("port", "")
                    .put("userAgent", "");
            metadata.forEach(
                    (name, value) -> object.withObjectProperty("userMetadata").put(name, value));
            if (metadata.containsKey("content-type")) {
                object.put("contentType", metadata.get("content-type"));
            }
        }
        return message;
    }

    /** Returns a test message. Its empty list of records suits receivers that expect one. */
    public static String testMessage(long nowMs) {
        ObjectNode message = JsonNodeFactory.instance.objectNode();
        message.put("Service", "CyxCloud")
                .put("Event", "s3:TestEvent")
                .put("Time", IsoTime.format(nowMs))
                .putArray("Records");
        return message.toString();
    }

    /** Form-encodes a key: a space becomes a plus sign, and slashes are kept. */
    private static String encoded(String key) {
        return UriCodec.encodePath(key).replace("%20", "+");
    }
}
