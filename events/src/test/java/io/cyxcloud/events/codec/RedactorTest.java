package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.codec.Redactor.Treatment;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RedactorTest {
    /** The fields that the archive must not have, listed independently of the annotations. */
    private static final Set<String> REMOVED =
            Set.of(
                    "AdoptRows.after",
                    "AdoptRows.upTo",
                    "Annotation.checksums",
                    "Annotation.etag",
                    "Annotation.name",
                    "CompleteUpload.listedChecksums",
                    "CustomerKeyEncryption.keyCheck",
                    "CustomerKeyEncryption.salt",
                    "DeleteAnnotation.name",
                    "EncryptedSecret.ciphertext",
                    "IdentitiesRestated.events",
                    "Inline.ciphertext",
                    "KmsEncryption.context",
                    "MovedRow.key",
                    "MovedRow.value",
                    "NotifiedAnnotation.etag",
                    "NotifiedAnnotation.name",
                    "ObjectAttributes.headers",
                    "ObjectAttributes.tags",
                    "ObjectAttributes.userMetadata",
                    "ObjectContent.checksums",
                    "ObjectContent.partChecksums",
                    "ObjectContent.partEtags",
                    "ObjectNotification.minioMetadata",
                    "ObjectTagged.tags",
                    "TagObject.tags",
                    "UploadCompleted.completion",
                    "UploadPart.checksums",
                    "WrappedKey.wrapped");

    @Test
    void everyBytesOrMapFieldIsClassified() {
        for (Topic<?> topic : ArchivedTopics.ALL) {
            for (Schema.Field field : new Redactor<>(topic).fields()) {
                String name = topic + ": field " + field.name() + " (" + field.doc() + ")";
                if (has(field.schema(), Schema.Type.BYTES)
                        || has(field.schema(), Schema.Type.MAP)) {
                    assertThat(field.getProp(Redactor.PROPERTY))
                            .as("%s needs \"archive\": \"keep\" or \"redact\"", name)
                            .isNotNull();
                } else if (Treatment.of(field) != Treatment.KEEP) {
                    assertThat(has(field.schema(), Schema.Type.STRING))
                            .as("%s has a type that cannot be redacted", name)
                            .isTrue();
                }
            }
        }
    }

    @Test
    void removesExactlyTheListedFields() throws ReflectiveOperationException {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("RedactorTest seed: " + seed);
        RandomRecords any = new RandomRecords(new Random(seed));
        for (Topic<?> topic :
                List.of(
                        Topics.OBJECT_COMMANDS,
                        Topics.OBJECT_EVENTS,
                        Topics.IDENTITY_COMMANDS,
                        Topics.IDENTITY_EVENTS,
                        Topics.NOTIFICATIONS)) {
            check(topic, any);
        }
    }

    @Test
    void theAccessLogLosesItsQueries() {
        byte[] redacted =
                new Redactor<>(Topics.ACCESS_LOG)
                        .redact(request("/b/k?x-amz-meta-a=b"))
                        .orElseThrow();

        assertThat(AvroCodec.strict(AccessRecord.class).decode(redacted))
                .isEqualTo(request("/b/k"));
        assertThat(new Redactor<>(Topics.ACCESS_LOG).redact(request("/b/k"))).isEmpty();
    }

    private static AccessRecord request(String target) {
        return new AccessRecord(
                "id",
                1,
                2,
                "PUT",
                "put_object",
                "b",
                "k",
                target,
                200,
                "",
                false,
                3,
                4,
                "o",
                "a",
                "ip",
                true,
                "ua",
                4,
                "",
                "");
    }

    private static <T> void check(Topic<T> topic, RandomRecords any)
            throws ReflectiveOperationException {
        Redactor<T> redactor = new Redactor<>(topic);
        AvroCodec<T> codec = AvroCodec.strict(topic.valueType());
        for (int i = 0; i < 300; i++) {
            T value = topic.valueType().cast(any.of(topic.valueType()));
            T redacted = redactor.redact(value).map(codec::decode).orElse(value);
            compare("", value, redacted);
            assertThat(redactor.redact(redacted)).isEmpty();
        }
    }

    private static void compare(String field, @Nullable Object before, @Nullable Object after)
            throws ReflectiveOperationException {
        if (REMOVED.contains(field) && before != null && !(before instanceof List)) {
            assertThat(after).as(field).isIn(Bytes.EMPTY, Map.of(), "");
        } else if (field.equals("WrappedKey.noncePrefix")) {
            assertThat(after).isEqualTo(Bytes.copyOf(new byte[8]));
        } else if (before instanceof Record && !(before instanceof Bytes)) {
            assertThat(after).hasSameClassAs(before);
            for (RecordComponent component : before.getClass().getRecordComponents()) {
                compare(
                        before.getClass().getSimpleName() + "." + component.getName(),
                        component.getAccessor().invoke(before),
                        component.getAccessor().invoke(after));
            }
        } else if (before instanceof List<?> all && after instanceof List<?> kept) {
            assertThat(kept).hasSameSizeAs(all);
            for (int i = 0; i < all.size(); i++) {
                compare(field, all.get(i), kept.get(i));
            }
        } else {
            assertThat(after).as(field).isEqualTo(before);
        }
    }

    private static boolean has(Schema schema, Schema.Type type) {
        return switch (schema.getType()) {
            case UNION -> schema.getTypes().stream().anyMatch(option -> has(option, type));
            case ARRAY -> has(schema.getElementType(), type);
            default -> schema.getType() == type;
        };
    }
}
