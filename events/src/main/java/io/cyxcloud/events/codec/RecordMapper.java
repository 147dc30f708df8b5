package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.Bytes;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.IndexedRecord;

/**
 * Maps Java records to and from Avro's generic records by field name. This confines Avro to this
 * package and avoids hand-written mappings. Each {@link Mapping} is built once per class.
 * Thread-safe.
 *
 * <p>A record maps to the Avro record with the same simple name. A single-component record, such as
 * an id, maps to its component if the schema has no record there. A sealed interface maps to a
 * union of its records, a nullable component to a union with null, {@link Bytes} to bytes, and
 * {@link UUID} to a 16-byte fixed.
 */
final class RecordMapper {
    private static final Map<Class<?>, RecordMapping> BY_RECORD = new ConcurrentHashMap<>();
    // for each Java type, the mappings by Avro record name
    private static final Map<Class<?>, Map<String, RecordMapping>> BY_TYPE =
            new ConcurrentHashMap<>();

    private RecordMapper() {}

    /** Converts a value to a generic record of {@code schema}. */
    static GenericRecord toAvro(Object value, Schema schema) {
        return mapping(value.getClass(), schema).toAvro(value);
    }

    /**
     * Converts an Avro record to the given Java type.
     *
     * @throws UnreadableRecordException if the Java type rejects the values
     */
    static <T> T fromAvro(IndexedRecord avro, Class<T> type) {
        Map<String, RecordMapping> mappings =
                BY_TYPE.computeIfAbsent(type, _ -> new ConcurrentHashMap<>());
        Schema schema = avro.getSchema();
        RecordMapping mapping = mappings.get(schema.getName());
        if (mapping == null) {
            mapping = mapping(Mappings.record(type, schema.getName()), schema);
            mappings.put(schema.getName(), mapping);
        }
        return type.cast(mapping.fromAvro(avro));
    }

    /** Returns the cached mapping. Racing threads may each build one, which is harmless. */
    static RecordMapping mapping(Class<?> type, Schema schema) {
        RecordMapping known = BY_RECORD.get(type);
        if (known != null) {
            return known;
        }
        RecordMapping mapping = RecordMapping.of(type, schema);
        BY_RECORD.put(type, mapping);
        return mapping;
    }
}
