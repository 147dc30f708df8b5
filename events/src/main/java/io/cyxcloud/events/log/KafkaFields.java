package io.cyxcloud.events.log;

import java.lang.reflect.Field;

/** Accesses the private fields of Kafka's classes. Every use needs a test. Thread-safe. */
public final class KafkaFields {
    private static final String UNSUPPORTED = "unsupported version of Kafka";

    private KafkaFields() {}

    /**
     * Returns the value of a field that {@code type} declares.
     *
     * @throws LinkageError if this version of Kafka has no such field
     */
    public static Object read(Class<?> type, String name, Object owner) {
        try {
            return field(type, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(UNSUPPORTED, e);
        }
    }

    /** Sets an instance field, even a final one. Fails as {@link #read} does. */
    public static void write(Class<?> type, String name, Object owner, Object value) {
        try {
            field(type, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(UNSUPPORTED, e);
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
