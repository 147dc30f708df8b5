package io.cyxcloud.events.codec;

import io.cyxcloud.events.topic.Topic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.common.header.Headers;

/**
 * Removes content, keys, secrets and user-supplied attributes from the records of one topic, so
 * that the archive can outlive a purge. The property {@value #PROPERTY} of a schema field selects
 * its {@link Treatment}. The result is a valid record of the same schema. Thread-safe.
 */
public final class Redactor<T> {
    /** The header, without a value, of a record from which something was removed. */
    public static final String HEADER = "cyx-redacted";

    static final String PROPERTY = "archive";

    /** The values of {@value #PROPERTY}, which are written in lower case. */
    enum Treatment {
        /** Unchanged. The default, except for bytes and maps, which must be annotated. */
        KEEP,
        /** Bytes, a string or a map become empty. */
        REDACT,
        /** Bytes that must have a certain length become zeros. */
        ZEROS,
        /** A request target loses its query, in which presigned URLs carry metadata and tags. */
        PATH;

        static Treatment of(Schema.Field field) {
            String value = field.getProp(PROPERTY);
            return value == null ? KEEP : valueOf(value.toUpperCase(Locale.ROOT));
        }
    }

    private final AvroCodec<T> codec;
    private final List<Schema.Field> fields = new ArrayList<>();
    private final boolean removesAnything;

    public Redactor(Topic<T> topic) {
        this.codec = AvroCodec.strict(topic.valueType());
        codec.schemas().forEach(this::addFields);
        this.removesAnything =
                fields.stream().anyMatch(field -> Treatment.of(field) != Treatment.KEEP);
    }

    /** Returns whether a record from the archive lacks something that the original had. */
    public static boolean isRedacted(Headers headers) {
        return headers.lastHeader(HEADER) != null;
    }

    /** Returns whether any record of the topic can have something to remove. */
    public boolean removesAnything() {
        return removesAnything;
    }

    /** Returns the encoded, redacted value; empty if the value has nothing to remove. */
    public Optional<byte[]> redact(T value) {
        if (!removesAnything) {
            return Optional.empty();
        }
        byte[] original = codec.encode(value);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(original, 0, AvroCodec.HEADER_BYTES);
        try {
            copy(
                    codec.schemaOf(original),
                    Treatment.KEEP,
                    DecoderFactory.get()
                            .binaryDecoder(
                                    original,
                                    AvroCodec.HEADER_BYTES,
                                    original.length - AvroCodec.HEADER_BYTES,
                                    null),
                    EncoderFactory.get().directBinaryEncoder(bytes, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] redacted = bytes.toByteArray();
        if (Arrays.equals(redacted, original)) {
            return Optional.empty();
        }
        var _ = codec.decodeExactly(redacted); // The original is deleted, so this must be readable.
        return Optional.of(redacted);
    }

    /** Returns all fields that the topic's records can contain, at any depth. */
    List<Schema.Field> fields() {
        return fields;
    }

    private void addFields(Schema schema) {
        switch (schema.getType()) {
            case RECORD -> {
                fields.addAll(schema.getFields());
                schema.getFields().forEach(field -> addFields(field.schema()));
            }
            case UNION -> schema.getTypes().forEach(this::addFields);
            case ARRAY -> addFields(schema.getElementType());
            case MAP -> addFields(schema.getValueType());
            default -> {}
        }
    }

    private static void copy(
            Schema schema, Treatment treatment, BinaryDecoder in, BinaryEncoder out)
            throws IOException {
        switch (schema.getType()) {
            case RECORD -> {
                for (Schema.Field field : schema.getFields()) {
                    copy(field.schema(), Treatment.of(field), in, out);
                }
            }
            case UNION -> {
                int index = in.readIndex();
                out.writeIndex(index);
                copy(schema.getTypes().get(index), treatment, in, out);
            }
            case ARRAY -> {
                for (long count = in.readArrayStart(); count != 0; count = in.arrayNext()) {
                    out.writeLong(count);
                    for (long i = 0; i < count; i++) {
                        copy(schema.getElementType(), treatment, in, out);
                    }
                }
                out.writeLong(0);
            }
            case MAP -> {
                BinaryEncoder entries =
                        treatment == Treatment.KEEP
                                ? out
                                : EncoderFactory.get()
                                        .directBinaryEncoder(new ByteArrayOutputStream(), null);
                for (long count = in.readMapStart(); count != 0; count = in.mapNext()) {
                    entries.writeLong(count);
                    for (long i = 0; i < count; i++) {
                        entries.writeString(in.readString());
                        copy(schema.getValueType(), Treatment.KEEP, in, entries);
                    }
                }
                out.writeLong(0);
            }
            case STRING, BYTES -> {
                byte[] content = new byte[in.readInt()];
                in.readFixed(content);
                out.writeBytes(treat(content, treatment));
            }
            case FIXED -> {
                byte[] content = new byte[schema.getFixedSize()];
                in.readFixed(content);
                out.writeFixed(content);
            }
            case INT, LONG, ENUM -> out.writeLong(in.readLong());
            case FLOAT -> out.writeFloat(in.readFloat());
            case DOUBLE -> out.writeDouble(in.readDouble());
            case BOOLEAN -> out.writeBoolean(in.readBoolean());
            case NULL -> {}
        }
    }

    private static byte[] treat(byte[] content, Treatment treatment) {
        return switch (treatment) {
            case KEEP -> content;
            case REDACT -> new byte[0];
            case ZEROS -> new byte[content.length];
            case PATH -> {
                int end = 0;
                while (end < content.length && content[end] != '?') {
                    end++;
                }
                yield Arrays.copyOf(content, end);
            }
        };
    }
}
