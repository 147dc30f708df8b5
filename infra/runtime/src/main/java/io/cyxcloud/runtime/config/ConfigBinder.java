package io.cyxcloud.runtime.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.runtime.error.OperatorException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Binds a YAML tree to nested records. Every key must be known and every value must have the right
 * type. A key that is not set takes its {@link Default}. Pure.
 */
final class ConfigBinder {
    static final int SUGGESTION_EDITS_MAX = 3;

    /** Reflection would parse the annotations again for each of a server's dozens of loads. */
    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private final Map<String, String> origins;
    private final String defaultOrigin;

    /**
     * Creates a binder.
     *
     * @param origins the source of each value, by key path, for error messages
     * @param defaultOrigin the source of all other values
     */
    ConfigBinder(Map<String, String> origins, String defaultOrigin) {
        this.origins = Map.copyOf(origins);
        this.defaultOrigin = defaultOrigin;
    }

    <T extends Record> T bind(Class<T> type, ObjectNode tree) {
        return type.cast(section(type, tree, ""));
    }

    private Object section(Class<?> type, @Nullable JsonNode node, String prefix) {
        if (node != null && !node.isNull() && !node.isObject()) {
            throw invalid(prefix.substring(0, prefix.length() - 1), "expected a section of keys");
        }
        RecordComponent[] components = COMPONENTS.computeIfAbsent(type, Class::getRecordComponents);
        List<String> names = Arrays.stream(components).map(RecordComponent::getName).toList();
        if (node != null) {
            node.fieldNames().forEachRemaining(name -> requireKnown(name, names, prefix));
        }
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            JsonNode child = node == null ? null : node.get(components[i].getName());
            String path = prefix + components[i].getName();
            values[i] =
                    ConfigValue.isSection(components[i].getType())
                            ? section(components[i].getType(), child, path + ".")
                            : value(components[i], child, path);
        }
        return construct(type, components, values, prefix);
    }

    private Object value(RecordComponent component, @Nullable JsonNode node, String path) {
        if (component.getType() == Map.class && node != null && node.isObject()) {
            Map<String, String> map = new LinkedHashMap<>();
            node.properties().forEach(entry -> map.put(entry.getKey(), text(entry.getValue())));
            return Map.copyOf(map);
        }
        String text;
        if (node == null || node.isNull()) {
            text = ConfigValue.defaultValue(component);
        } else if (node.isArray() && component.getType() == List.class) {
            text =
                    StreamSupport.stream(node.spliterator(), false)
                            .map(ConfigBinder::text)
                            .collect(Collectors.joining(","));
        } else if (node.isValueNode()) {
            text = node.asText();
        } else {
            throw invalid(path, "expected " + ConfigValue.expected(component));
        }
        try {
            return ConfigValue.parse(component, text);
        } catch (OperatorException e) {
            throw invalid(path, OperatorException.describe(e));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            throw invalid(
                    path, "'" + text + "' is invalid, expected " + ConfigValue.expected(component));
        }
    }

    private static String text(JsonNode node) {
        return node.asText();
    }

    private Object construct(
            Class<?> type, RecordComponent[] components, Object[] values, String prefix) {
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            Constructor<?> canonical = type.getDeclaredConstructor(types);
            return canonical.newInstance(values);
        } catch (InvocationTargetException e) {
            String section = prefix.isEmpty() ? "" : prefix.substring(0, prefix.length() - 1);
            throw invalid(section, String.valueOf(e.getTargetException().getMessage()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void requireKnown(String name, List<String> known, String prefix) {
        if (!known.contains(name)) {
            String nearest = Spelling.nearest(name, known, SUGGESTION_EDITS_MAX);
            throw invalid(
                    prefix + name,
                    "unknown key, "
                            + (nearest == null
                                    ? "expected one of " + String.join(", ", known)
                                    : "did you mean " + prefix + nearest + "?"));
        }
    }

    private ConfigException invalid(String path, String reason) {
        String origin = origins.getOrDefault(path, defaultOrigin);
        return new ConfigException(
                path + ": " + reason + (origin.isEmpty() ? "" : " (" + origin + ")"));
    }
}
