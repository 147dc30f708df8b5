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
                filter(xml, "Prefix", rule.prefix());
                filter(xml, "Suffix", rule.suffix());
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

    /** Returns S3's JSON event message with a single record. */
    public static String message(ObjectNotification notification, String region) {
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
        object.put("key", encoded(notification.key()));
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
        return message.toString();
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
