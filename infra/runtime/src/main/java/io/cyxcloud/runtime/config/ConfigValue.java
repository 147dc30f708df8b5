package io.cyxcloud.runtime.config;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses configuration values into the types of their record components. Pure. */
public final class ConfigValue {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,12})\\s*(ms|s|m|h|d)");

    /** Longer times overflow when they are counted in nanoseconds. */
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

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
     * @throws DateTimeException if it is a duration that is too long for any key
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
        if (value instanceof Duration time && time.compareTo(DURATION_MAX) > 0) {
            throw new DateTimeException("the longest duration is " + DURATION_MAX.toDays() + "d");
        }
        if (!isInRange(component, value)) {
            throw new IllegalArgumentException("out of range");
        }
        return value;
    }

    private static boolean isInRange(RecordComponent component, Object value) {
        Range range = component.getAnnotation(Range.class);
        if (range != null) {
            return amount(value) >= range.min() && amount(value) <= range.max();
        }
        Bounds bounds = component.getAnnotation(Bounds.class);
        Class<?> type = component.getType();
        return bounds == null
                || (amount(value) >= amount(scalar(type, bounds.min()))
                        && (bounds.max().isEmpty()
                                || amount(value) <= amount(scalar(type, bounds.max()))));
    }

    private static long amount(Object value) {
        return switch (value) {
            case Duration time -> time.toMillis();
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
            return Path.of(text);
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
        Range range = component.getAnnotation(Range.class);
        Bounds bounds = component.getAnnotation(Bounds.class);
        Class<?> type = component.getType();
        if (range != null) {
            return "an integer, " + range.min() + ".." + range.max();
        } else if (bounds != null) {
            return (type == Duration.class ? "a duration such as 10s" : "a size such as 4MiB")
                    + (bounds.max().isEmpty()
                            ? ", at least " + bounds.min()
                            : ", from " + bounds.min() + " to " + bounds.max());
        } else if (type == List.class) {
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
