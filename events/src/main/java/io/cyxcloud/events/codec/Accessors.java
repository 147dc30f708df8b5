package io.cyxcloud.events.codec;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;

/** Looks up method handles for records. */
final class Accessors {
    private Accessors() {}

    /** Returns a handle of type {@code (Object) Object} that reads a record component. */
    static MethodHandle accessor(RecordComponent component) {
        try {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            return MethodHandles.lookup()
                    .unreflect(accessor)
                    .asType(MethodType.methodType(Object.class, Object.class));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot access " + component, e);
        }
    }

    /** Returns a handle for a method of a class in this package. */
    static MethodHandle method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return MethodHandles.lookup().unreflect(type.getDeclaredMethod(name, parameters));
        } catch (NoSuchMethodException | IllegalAccessException e) {
            throw new IllegalStateException(type + " has no method " + name, e);
        }
    }

    static MethodHandle constructor(Class<?> type, Class<?>... parameters) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(parameters);
            constructor.setAccessible(true);
            return MethodHandles.lookup().unreflectConstructor(constructor);
        } catch (NoSuchMethodException | IllegalAccessException e) {
            throw new IllegalStateException("cannot access the constructor of " + type, e);
        }
    }
}
