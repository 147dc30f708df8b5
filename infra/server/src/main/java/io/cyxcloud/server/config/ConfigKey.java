package io.cyxcloud.server.config;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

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
        List<ConfigKey> keys = new ArrayList<>();
        collect(type, "", keys);
        return List.copyOf(keys);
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

    private static void collect(Class<?> type, String prefix, List<ConfigKey> keys) {
        for (RecordComponent part : type.getRecordComponents()) {
            String path = prefix + part.getName();
            if (ConfigValue.isSection(part.getType())) {
                collect(part.getType(), path + ".", keys);
            } else {
                keys.add(
                        new ConfigKey(
                                path,
                                ConfigValue.expected(part),
                                ConfigValue.defaultValue(part),
                                ConfigValue.doc(part)));
            }
        }
    }
}
