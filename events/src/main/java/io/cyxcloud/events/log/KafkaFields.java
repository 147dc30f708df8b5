package io.cyxcloud.events.log;

import java.lang.reflect.Field;

/** Reads the private fields of Kafka's classes. Every use needs a test. Thread-safe. */
public final class KafkaFields {
    private KafkaFields() {}

    /**
     * Returns the value of a field that {@code type} declares.
     *
     * @throws LinkageError if this version of Kafka has no such field
     */
    public static Object read(Class<?> type, String name, Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("unsupported version of Kafka", e);
        }
    }
}
