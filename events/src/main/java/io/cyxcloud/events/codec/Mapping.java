package io.cyxcloud.events.codec;

import java.io.IOException;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.Encoder;
import org.jspecify.annotations.Nullable;

/**
 * A precomputed conversion between one Java type and the Avro object and binary forms of one
 * schema. Thread-safe.
 */
interface Mapping {
    /** Converts a value to its Avro object. The caller handles null. */
    Object toAvro(Object value);

    /**
     * Converts an Avro object to the Java type. The caller handles null.
     *
     * @throws UnreadableRecordException if the Java type rejects the value
     */
    Object fromAvro(Object value);

    /**
     * Writes the bytes that Avro would write for {@link #toAvro}. The value may be null only if the
     * schema allows it.
     */
    void write(@Nullable Object value, Encoder out) throws IOException;

    /**
     * Reads a value that was written with the same schema.
     *
     * @throws UnreadableRecordException if the Java type rejects the value
     */
    @Nullable Object read(Decoder in) throws IOException;
}
