package io.cyxcloud.testkit;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Copies a public record with one component replaced, to vary a fixture. */
public final class RecordCopy {
    private static final class Shape {
        final RecordComponent[] components;
        final Constructor<?> constructor;

        Shape(Class<?> type) {
            components = type.getRecordComponents();
            try {
                constructor =
                        type.getConstructor(
                                Arrays.stream(components)
                                        .map(RecordComponent::getType)
                                        .toArray(Class<?>[]::new));
            } catch (NoSuchMethodException e) {
                throw new IllegalArgumentException(type + " is not a public record", e);
            }
        }
    }

    private static final ClassValue<Shape> SHAPES =
            new ClassValue<>() {
                @Override
                protected Shape computeValue(Class<?> type) {
                    return new Shape(type);
                }
            };

    private RecordCopy() {}

    /** Returns a copy of the record in which the named component has the given value. */
    @SuppressWarnings("unchecked") // The constructor is that of the record's own class.
    public static <T> T with(T record, String component, Object value) {
        Shape shape = SHAPES.get(record.getClass());
        @Nullable Object[] arguments = new Object[shape.components.length];
        boolean found = false;
        try {
            for (int i = 0; i < arguments.length; i++) {
                boolean replaced = shape.components[i].getName().equals(component);
                found |= replaced;
                arguments[i] = replaced ? value : shape.components[i].getAccessor().invoke(record);
            }
            if (!found) {
                throw new IllegalArgumentException(record.getClass() + " has no " + component);
            }
            return (T) shape.constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot copy a " + record.getClass(), e);
        }
    }
}
