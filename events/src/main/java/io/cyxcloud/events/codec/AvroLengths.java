package io.cyxcloud.events.codec;

import java.io.IOException;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;

/**
 * Checks the lengths and counts in an Avro binary against its size, without allocating. Avro's
 * resolving reader allocates whatever a length claims, so a few foreign bytes could exhaust the
 * heap.
 */
final class AvroLengths {
    private AvroLengths() {}

    /**
     * Reads one datum and discards it.
     *
     * @param sizeBytes size of the whole binary, which no length or count may exceed
     * @return the number of values, including nested ones
     * @throws IOException if the datum is truncated or a length is impossible
     */
    static long check(Schema schema, BinaryDecoder in, int sizeBytes) throws IOException {
        long values = 1;
        switch (schema.getType()) {
            case RECORD -> {
                for (Schema.Field field : schema.getFields()) {
                    values += check(field.schema(), in, sizeBytes);
                }
            }
            case UNION -> values += check(schema.getTypes().get(in.readIndex()), in, sizeBytes);
            case ARRAY -> {
                for (long count = in.readArrayStart(); count != 0; count = in.arrayNext()) {
                    for (int remaining = bounded(count, sizeBytes); remaining > 0; remaining--) {
                        values += check(schema.getElementType(), in, sizeBytes);
                    }
                }
            }
            case MAP -> {
                for (long count = in.readMapStart(); count != 0; count = in.mapNext()) {
                    for (int remaining = bounded(count, sizeBytes); remaining > 0; remaining--) {
                        in.skipFixed(bounded(in.readLong(), sizeBytes));
                        values += check(schema.getValueType(), in, sizeBytes);
                    }
                }
            }
            case STRING, BYTES -> in.skipFixed(bounded(in.readLong(), sizeBytes));
            case FIXED -> in.skipFixed(schema.getFixedSize());
            case INT, LONG, ENUM -> in.readLong();
            case FLOAT -> in.readFloat();
            case DOUBLE -> in.readDouble();
            case BOOLEAN -> in.readBoolean();
            case NULL -> {}
        }
        return values;
    }

    /**
     * Checks that a schema from a file is small and not recursive, and that each value takes a
     * byte. Otherwise a few bytes could describe any amount of work.
     *
     * @return what is left of {@code typesMax}
     */
    static int checkSchema(Schema schema, int typesMax) throws IOException {
        List<Schema> parts =
                switch (schema.getType()) {
                    case RECORD -> schema.getFields().stream().map(Schema.Field::schema).toList();
                    case UNION ->
                            schema.getTypes().stream().filter(type -> !type.isNullable()).toList();
                    case ARRAY -> List.of(schema.getElementType());
                    case MAP -> List.of(schema.getValueType());
                    default -> List.of();
                };
        boolean isEmpty =
                switch (schema.getType()) {
                    case NULL -> true;
                    case RECORD -> parts.isEmpty();
                    case FIXED -> schema.getFixedSize() == 0;
                    default -> false;
                };
        if (isEmpty || typesMax == 0) {
            throw new IOException("its schema is too large or has an empty type");
        }
        int left = typesMax - 1;
        for (Schema part : parts) {
            left = checkSchema(part, left);
        }
        return left;
    }

    private static int bounded(long length, int sizeBytes) throws IOException {
        if (length < 0 || length > sizeBytes) {
            throw new IOException("length " + length + " is impossible in " + sizeBytes + " bytes");
        }
        return (int) length;
    }
}
