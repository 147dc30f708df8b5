package io.cyxcloud.runtime.config;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes one configuration key.
 *
 * @param path the key's path in the file, such as {@code gateway.port}
 * @param expected a description of the accepted values
 * @param defaultValue the default value, as it would be written in the file
 * @param doc the key's documentation
 */
public record ConfigKey(String path, String expected, String defaultValue, String doc) {
    static final String ENVIRONMENT_PREFIX = "CYXCLOUD_";
    private static final Pattern WORD_BOUNDARY = Pattern.compile("([a-z0-9])([A-Z])");

    /** Returns all keys of a configuration record, in declaration order. */
    public static List<ConfigKey> of(Class<? extends Record> type) {
        return keys(type, "", _ -> true).toList();
    }

    /** Returns the keys that are meant for operators, in declaration order. */
    public static List<ConfigKey> publicOf(Class<? extends Record> type) {
        return keys(type, "", part -> !part.isAnnotationPresent(Internal.class)).toList();
    }

    /** Returns whether an environment variable name has the CyxCloud prefix. */
    public static boolean isEnvironmentVariable(String name) {
        return name.startsWith(ENVIRONMENT_PREFIX);
    }

    /** Returns the name of the environment variable that sets this key. */
    public String environmentVariable() {
        return ENVIRONMENT_PREFIX
                + WORD_BOUNDARY
                        .matcher(path)
                        .replaceAll("$1_$2")
                        .replace('.', '_')
                        .toUpperCase(Locale.ROOT);
    }

    private static Stream<ConfigKey> keys(
            Class<?> type, String prefix, Predicate<RecordComponent> included) {
        return Stream.of(type.getRecordComponents())
                .filter(included)
                .flatMap(part ->
                        ConfigValue.isSection(part.getType())
                                ? keys(part.getType(), prefix + part.getName() + ".", included)
                                : Stream.of(
                                        new ConfigKey(
                                                prefix + part.getName(),
                                                ConfigValue.expected(part),
                                                ConfigValue.defaultValue(part),
                                                ConfigValue.doc(part))));
    }
}
