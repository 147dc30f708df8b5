package io.cyxcloud.placement.projection;

import io.cyxcloud.placement.projection.core.Column;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts column values to elements of JDBC array parameters. */
final class SqlArrayElements {
    /** The last millisecond of the year 9999. Later timestamps are clamped to it. */
    private static final long TIME_MS_MAX = 253_402_300_799_999L;

    private SqlArrayElements() {}

    static @Nullable Object of(Column.Type type, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        return switch (type) {
            case UUID, INTEGER, BIGINT, BOOLEAN -> value;
            case TIME -> Math.clamp((Long) value, 0, TIME_MS_MAX);
            case TEXT -> text((String) value);
            case UUIDS -> array(((Collection<?>) value).stream());
            case PAIRS ->
                    array(
                            ((Map<?, ?>) value)
                                    .entrySet().stream()
                                            .flatMap(pair ->
                                                    Stream.of(pair.getKey(), pair.getValue())));
        };
    }

    /**
     * Replaces NUL, which object keys may contain but PostgreSQL text cannot, with the one-byte
     * SUBSTITUTE character.
     */
    private static String text(String value) {
        return value.replace('\0', '\u001a');
    }

    /** Returns a PostgreSQL array literal. */
    private static String array(Stream<?> elements) {
        return elements.map(element ->
                        '"'
                                + text(String.valueOf(element))
                                        .replace("\\", "\\\\")
                                        .replace("\"", "\\\"")
                                + '"')
                .collect(Collectors.joining(",", "{", "}"));
    }
}
