package io.cyxcloud.events.codec;

import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.WrappedKey;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Generates random record values, retrying when a constructor rejects them. */
public final class RandomRecords {
    private static final int ATTEMPTS_MAX = 3_000;
    private static final long[] NUMBERS = {0, 1, 2, 3, 63, 64, 127, 128, 8_191, 1 << 20, 1L << 40};

    private static final List<RedundancyScheme> SCHEMES =
            List.of(
                    RedundancyScheme.RS_10_4,
                    RedundancyScheme.RS_4_2,
                    RedundancyScheme.LRC_12_2_2,
                    new RedundancyScheme(1, 0, 1, 1));

    private final Random random;

    public RandomRecords(Random random) {
        this.random = random;
    }

    /**
     * Returns a random instance of a record class, or of a record that a sealed interface permits.
     */
    public Object of(Class<?> type) {
        if (type == RedundancyScheme.class) { // random numbers rarely form a valid scheme
            return SCHEMES.get(random.nextInt(SCHEMES.size()));
        }
        if (type == Day.class) {
            return new Day("2026-12-21").plus(random.nextInt(1_000));
        }
        if (type == WrappedKey.class) {
            return new WrappedKey(text(), bytes(60), bytes(8));
        }
        if (type == StreamManifest.class) {
            int chunkBytes = 1 << random.nextInt(21);
            int chunkCount = 1 + random.nextInt(200);
            long lengthBytes = (long) chunkBytes * chunkCount - random.nextInt(chunkBytes);
            return new StreamManifest(
                    (StreamId) of(StreamId.class),
                    chunkBytes,
                    chunkCount,
                    lengthBytes,
                    (WrappedKey) of(WrappedKey.class),
                    chunkBytes,
                    NUMBERS[random.nextInt(NUMBERS.length)],
                    random.nextBoolean()
                            ? null
                            : new StreamSlice(random.nextLong() | 1, 7, 0, lengthBytes, false));
        }
        if (type.isSealed()) {
            Class<?>[] options = type.getPermittedSubclasses();
            return of(options[random.nextInt(options.length)]);
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                return instantiate(type);
            } catch (InvocationTargetException e) {
                // the constructor rejected the values; retry
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        throw new IllegalStateException("could not generate valid values for " + type);
    }

    private Object instantiate(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        if (components == null) {
            throw new IllegalStateException(type + " is not a record");
        }
        Class<?>[] types = new Class<?>[components.length];
        @Nullable Object[] values = new @Nullable Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            boolean absent = isNullable(components[i].getAnnotatedType()) && random.nextBoolean();
            values[i] = absent ? null : value(components[i].getGenericType());
        }
        var constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    private Object value(Type type) {
        if (type instanceof ParameterizedType parameterized) {
            Type[] arguments = parameterized.getActualTypeArguments();
            return parameterized.getRawType().equals(Map.class)
                    ? map(arguments[1])
                    : list(arguments[0]);
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isEnum()) {
            Object[] constants = raw.getEnumConstants();
            return constants[random.nextInt(constants.length)];
        }
        if (raw == String.class) {
            return text();
        }
        if (raw == UUID.class) {
            return new UUID(random.nextLong(), random.nextLong());
        }
        if (raw == Bytes.class) {
            return bytes(random.nextInt(6) == 0 ? 60 : random.nextInt(33));
        }
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        return switch (raw.getName()) {
            case "int", "java.lang.Integer" -> (int) Math.min(Integer.MAX_VALUE, number);
            case "long", "java.lang.Long" -> number;
            case "double" -> number / 7.0;
            case "float" -> number / 7.0f;
            case "boolean", "java.lang.Boolean" -> random.nextBoolean();
            default -> of(raw);
        };
    }

    private List<Object> list(Type element) {
        List<Object> list = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            list.add(value(element));
        }
        return list;
    }

    private Map<String, Object> map(Type value) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            map.put(text(), value(value));
        }
        return map;
    }

    private Bytes bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.copyOf(bytes);
    }

    private String text() {
        String[] texts = {
            "a", "b-c", "dc1", "CRC32", "SHA1", "x/y z", "\u00e4\u20ac\ud83d\ude00", "7"
        };
        return texts[random.nextInt(texts.length)]
                + (random.nextBoolean() ? random.nextInt(9) : "");
    }
}
