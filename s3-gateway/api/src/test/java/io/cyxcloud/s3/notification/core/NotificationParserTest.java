package io.cyxcloud.s3.notification.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.NotifiedAnnotation;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotificationParserTest {
    private static final NotificationParser PARSER =
            new NotificationParser("hook"::equals, () -> new UUID(1, 2));

    private static List<NotificationRule> parse(String configurations) {
        String document =
                "<NotificationConfiguration>" + configurations + "</NotificationConfiguration>";
        return PARSER.parse(document.getBytes(StandardCharsets.UTF_8));
    }

    private static String topic(String id, String event, String filter) {
        return """
        <TopicConfiguration><Id>%s</Id><Topic>arn:aws:sns:us-east-1:1:hook</Topic>\
        <Event>%s</Event>%s</TopicConfiguration>\
        """
                .formatted(id, event, filter);
    }

    private static String filter(String name, String value) {
        return "<Filter><S3Key><FilterRule><Name>%s</Name><Value>%s</Value></FilterRule></S3Key></Filter>"
                .formatted(name, value);
    }

    private static void assertRejected(String configurations, String code, String message) {
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> parse(configurations))
                .withMessageContaining(message)
                .satisfies(e -> assertThat(e.error().code()).isEqualTo(code));
    }

    @Test
    void configurationRoundTrips() {
        List<NotificationRule> rules =
                parse(
                        topic("1", "s3:ObjectCreated:*", filter("Prefix", "a/"))
                                + "<QueueConfiguration><Queue>arn:aws:sqs:::hook</Queue>"
                                + "<Event>s3:ObjectRemoved:Delete</Event>"
                                + "<Event>s3:ObjectAcl:Put</Event></QueueConfiguration>");
        assertThat(rules)
                .containsExactly(
                        new NotificationRule(
                                "1",
                                "arn:aws:sns:us-east-1:1:hook",
                                List.of(EventType.OBJECT_CREATED),
                                "a/",
                                null),
                        new NotificationRule(
                                new UUID(1, 2).toString(),
                                "arn:aws:sqs:::hook",
                                List.of(EventType.OBJECT_REMOVED_DELETE, EventType.OBJECT_ACL_PUT),
                                null,
                                null));
        assertThat(rules).extracting(NotificationRule::target).containsOnly("hook");
        String written = NotificationFormatter.document(rules);
        assertThat(PARSER.parse(written.getBytes(StandardCharsets.UTF_8))).isEqualTo(rules);
    }

    @Test
    void minioRulesMayOverlapAndNameReadsBesideOtherEvents() {
        String reads =
                "<QueueConfiguration><Queue>arn:minio:sqs::hook:webhook</Queue><Event>s3:ObjectAccessed:*</Event></QueueConfiguration>";
        String both = reads.replace("<Event>", "<Event>s3:ObjectCreated:*</Event><Event>");
        String second = both.replace("<Queue>", "<Id>2</Id><Queue>");
        assertThat(
                        NotificationFormatter.document(
                                parse(
                                        both
                                                + second.replace(
                                                        "</Id>", "</Id>" + filter("prefix", "a")))))
                .contains("arn:minio:sqs::hook:webhook", "s3:ObjectAccessed:*", "<Name>prefix<");
        assertRejected(both + second, "InvalidArgument", "overlapping");
        assertRejected(reads, "InvalidArgument", "not supported");
        assertRejected(
                both.replace("minio:sqs::hook:webhook", "aws:sqs:::hook"),
                "InvalidArgument",
                "not supported");
        assertRejected(both.replace(":hook:", ":other:"), "InvalidArgument", "destination");
    }

    @Test
    void minioMessagesHaveMoreFields() {
        var notification =
                new ObjectNotification(
                        "hook",
                        "1",
                        EventType.OBJECT_CREATED_PUT,
                        "b",
                        "me",
                        "x/y z",
                        null,
                        1L,
                        "e",
                        0,
                        0,
                        null,
                        null,
                        null,
                        null,
                        RequestOrigin.UNKNOWN,
                        ObjectNotification.minioMetadata(
                                Map.of("content-type", "a/b"), Map.of("my-name", "v")));
        assertThat(NotificationFormatter.message(notification, "r").replace('"', '\''))
                .contains(
                        "'EventName':'s3:ObjectCreated:Put'",
                        "'Key':'b/x/y z'",
                        "'key':'x%2Fy+z'",
                        "'contentType':'a/b'",
                        "'X-Amz-Meta-My-Name':'v'");
    }

    @Test
    void emptyConfigurationHasNoRules() {
        assertThat(parse("")).isEmpty();
    }

    @Test
    void rejectsInvalidConfigurations() {
        String created = "s3:ObjectCreated:*";
        assertRejected(
                topic("1", "s3:ObjectEaten:*", ""), "InvalidArgument", "event is not supported");
        assertRejected(
                topic("1", "ObjectCreated:*", ""), "InvalidArgument", "event is not supported");
        assertRejected(
                topic("1", created, "").replace(":hook", ":other"),
                "InvalidArgument",
                "Unable to validate the following destination");
        assertRejected(topic("1", created, "").replace(":sns:", ":sqs:"), "InvalidArgument", "ARN");
        assertRejected(
                topic("1", created, filter("infix", "a")), "InvalidArgument", "either prefix or");
        assertRejected(
                topic("1", created, "") + topic("1", "s3:ObjectRemoved:*", ""),
                "InvalidArgument",
                "IDs must be unique");
        assertRejected("<CloudFunctionConfiguration/>", "NotImplemented", "topics and queues");
        assertRejected("<TopicConfiguration/>", "MalformedXML", "");
        assertRejected("<Other/>", "MalformedXML", "");
    }

    @ParameterizedTest
    @CsvSource({
        "s3:ObjectCreated:Put, prefix, a, prefix, ab, true",
        "s3:ObjectCreated:Put, prefix, a, prefix, b, false",
        "s3:ObjectCreated:Put, prefix, a, suffix, b, true",
        "s3:ObjectCreated:Put, suffix, .jpg, suffix, .png, false",
        "s3:ObjectCreated:Put, suffix, g, suffix, .png, true",
        "s3:ObjectRemoved:*, prefix, a, prefix, a, false"
    })
    void rejectsOverlappingRules(
            String event,
            String name,
            String value,
            String other,
            String otherValue,
            boolean overlap) {
        String both =
                topic("1", "s3:ObjectCreated:*", filter(name, value))
                        + topic("2", event, filter(other, otherValue));
        if (overlap) {
            assertRejected(both, "InvalidArgument", "Configurations overlap");
        } else {
            assertThat(parse(both)).hasSize(2);
        }
    }

    @Test
    void aTransitionMessageHasTheDestinationClass() {
        var notification =
                new ObjectNotification(
                        "hook",
                        "1",
                        EventType.LIFECYCLE_TRANSITION,
                        "b",
                        "me",
                        "k",
                        null,
                        5L,
                        "e",
                        1,
                        1_000,
                        null,
                        null,
                        "GLACIER",
                        null,
                        RequestOrigin.UNKNOWN,
                        null);
        assertThat(NotificationFormatter.message(notification, "us-east-1"))
                .contains("\"eventName\":\"LifecycleTransition\"")
                .contains("{\"transitionEventData\":{\"destinationStorageClass\":\"GLACIER\"}}");
    }

    @Test
    void anAnnotationMessageNamesTheAnnotation() {
        var notification =
                new ObjectNotification(
                        "hook",
                        "1",
                        EventType.OBJECT_ANNOTATION_PUT,
                        "b",
                        "me",
                        "k",
                        null,
                        null,
                        null,
                        1,
                        1_000,
                        null,
                        null,
                        null,
                        new NotifiedAnnotation("n", 5, "e"),
                        RequestOrigin.UNKNOWN,
                        null);
        assertThat(NotificationFormatter.message(notification, "us-east-1"))
                .contains("\"eventName\":\"ObjectAnnotation:Put\"")
                .contains("\"objectAnnotation\":[{\"name\":\"n\",\"size\":5,\"eTag\":\"e\"}]");
    }

    @Test
    void messageMatchesS3Format() {
        ObjectNotification notification =
                new ObjectNotification(
                        "hook",
                        "1",
                        EventType.OBJECT_CREATED_PUT,
                        "b",
                        "me",
                        "a b/\u00e4+.txt",
                        "null",
                        5L,
                        "e",
                        0x1F00,
                        1_000,
                        null,
                        null,
                        null,
                        null,
                        new RequestOrigin("b", "alice", "192.0.2.1", "17"),
                        null);
        assertThat(NotificationFormatter.message(notification, "us-east-1"))
                .isEqualTo(
                        """
                        {"Records":[{"eventVersion":"2.1","eventSource":"aws:s3",\
                        "awsRegion":"us-east-1","eventTime":"1970-01-01T00:00:01.000Z",\
                        "eventName":"ObjectCreated:Put","userIdentity":{"principalId":"alice"},\
                        "requestParameters":{"sourceIPAddress":"192.0.2.1"},\
                        "responseElements":{"x-amz-request-id":"17"},"s3":{"s3SchemaVersion":"1.0",\
                        "configurationId":"1","bucket":{"name":"b","arn":"arn:aws:s3:::b",\
                        "ownerIdentity":{"principalId":"me"}},"object":{\
                        "key":"a+b/%C3%A4%2B.txt","size":5,"eTag":"e","versionId":"null",\
                        "sequencer":"0000000000001F00"}}}]}\
                        """);
    }
}
