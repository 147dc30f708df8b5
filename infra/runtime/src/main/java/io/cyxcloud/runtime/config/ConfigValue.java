package io.cyxcloud.runtime.config;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses configuration values into the types of their record components. Thread-safe. */
public final class ConfigValue {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,12})\\s*(ms|s|m|h|d)");

    /** Longer times overflow when they are counted in nanoseconds. */
    private static final String DURATION_MAX = "36500d";

    private ConfigValue() {}

    static boolean isSection(Class<?> type) {
        return type.isRecord() && type != ByteSize.class;
    }

    static String defaultValue(RecordComponent component) {
        Default annotation = component.getAnnotation(Default.class);
        if (annotation == null) {
            throw new IllegalStateException(component + " has no @Default");
        }
        return annotation.value();
    }

    static String doc(RecordComponent component) {
        Doc doc = component.getAnnotation(Doc.class);
        if (doc == null) {
            throw new IllegalStateException(component + " has no @Doc");
        }
        return doc.value();
    }

    /**
     * Parses a value.
     *
     * @throws IllegalArgumentException if it is malformed or out of range
     * @throws OperatorException if a path is not local
     */
    static Object parse(RecordComponent component, String text) {
        Class<?> type = component.getType();
        if (type == List.class) {
            Class<?> element = elementType(component);
            return text.isBlank()
                    ? List.of()
                    : Arrays.stream(text.split(",", -1))
                            .map(one -> scalar(element, one.strip()))
                            .toList();
        }
        if (type == Map.class) {
            return text.isBlank()
                    ? Map.of()
                    : Arrays.stream(text.split(",", -1))
                            .map(one -> one.split("=", 2))
                            .collect(Collectors.toMap(one -> one[0].strip(), one -> one[1]));
        }
        Object value = scalar(type, text.strip());
        String min = min(component);
        String max = max(component);
        if ((!min.isEmpty() && amount(value) < amount(scalar(type, min)))
                || (!max.isEmpty() && amount(value) > amount(scalar(type, max)))) {
            throw new IllegalArgumentException("out of range");
        }
        return value;
    }

    /** Returns the smallest value as text, or empty if there is none. */
    private static String min(RecordComponent component) {
        Range range = component.getAnnotation(Range.class);
        return range == null ? "" : range.min();
    }

    /** Returns the largest value as text, or empty if there is none. */
    private static String max(RecordComponent component) {
        Range range = component.getAnnotation(Range.class);
        String max = range == null ? "" : range.max();
        return max.isEmpty() && component.getType() == Duration.class ? DURATION_MAX : max;
    }

    private static long amount(Object value) {
        return switch (value) {
            case Duration time -> TimeUnit.MILLISECONDS.convert(time); // saturates
            case ByteSize size -> size.bytes();
            default -> ((Number) value).longValue();
        };
    }

    static Object scalar(Class<?> type, String text) {
        if (type == String.class) {
            return text;
        } else if (type == int.class || type == Integer.class) {
            return Integer.valueOf(text);
        } else if (type == long.class || type == Long.class) {
            return Long.valueOf(text);
        } else if (type == boolean.class) {
            return bool(text);
        } else if (type == Path.class) {
            return DirectoryTree.requireLocal(Path.of(text));
        } else if (type == Duration.class) {
            return duration(text);
        } else if (type == ByteSize.class) {
            return ByteSize.parse(text);
        } else if (type.isEnum()) {
            return constant(type, text);
        }
        throw new IllegalStateException("no parser for " + type);
    }

    /** Describes the values that a component accepts, for error messages and documentation. */
    static String expected(RecordComponent component) {
        String min = min(component);
        String max = max(component);
        String kind = kind(component.getType());
        if (max.isEmpty()) {
            return min.isEmpty() ? kind : kind + ", at least " + min;
        }
        return kind + (min.isEmpty() ? ", up to " : ", from " + min + " to ") + max;
    }

    private static String kind(Class<?> type) {
        if (type == List.class) {
            return "a list";
        } else if (type == Map.class) {
            return "key=value pairs";
        } else if (type == boolean.class) {
            return "true or false";
        } else if (type == Path.class) {
            return "a path";
        } else if (type == Duration.class) {
            return "a duration such as 500ms, 10s, 5m, 1h or 7d";
        } else if (type == ByteSize.class) {
            return "a size such as 4MiB or 512";
        } else if (type.isEnum()) {
            return "one of " + constants(type);
        }
        return type == String.class ? "text" : "an integer";
    }

    private static Class<?> elementType(RecordComponent component) {
        return (Class<?>)
                ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[0];
    }

    private static Boolean bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("neither true nor false");
        };
    }

    /**
     * Parses a duration such as {@code 30m}: a number followed by ms, s, m, h or d.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static Duration duration(String text) {
        Matcher match = DURATION.matcher(text);
        if (!match.matches()) {
            throw new IllegalArgumentException("not a duration");
        }
        long count = Long.parseLong(match.group(1));
        return switch (match.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }

    private static Object constant(Class<?> type, String text) {
        for (Object constant : type.getEnumConstants()) {
            if (((Enum<?>) constant).name().equalsIgnoreCase(text.replace('-', '_'))) {
                return constant;
            }
        }
        throw new IllegalArgumentException("unknown");
    }

    private static String constants(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
                .map(constant -> ((Enum<?>) constant).name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", "));
    }
}
