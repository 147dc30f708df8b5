package io.cyxcloud.console.schemas;

import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.avro.Schema;

/**
 * Every version of every bundled schema. A subject is a record's full name, because a topic has
 * records of several types. Immutable.
 */
public final class SchemaCatalog {
    /** The path of the registry API on the console's port. */
    public static final String REGISTRY_PATH = "/registry";

    /**
     * One version of a record's schema, which defines all types that it uses.
     *
     * @param version starts at 1 for each subject
     * @param id as in bytes 1 to 4 of a record's value
     */
    public record Entry(String subject, int version, int id, Schema schema) {}

    private final Map<String, List<Entry>> bySubject = new TreeMap<>();
    private final Map<Integer, Entry> byId = new HashMap<>();

    private SchemaCatalog() {
        for (Schema schema : SchemaBundle.events().schemas()) {
            List<Entry> versions =
                    bySubject.computeIfAbsent(schema.getFullName(), _ -> new ArrayList<>());
            var entry =
                    new Entry(
                            schema.getFullName(),
                            versions.size() + 1,
                            SchemaBundle.idOf(schema),
                            schema);
            versions.add(entry);
            byId.put(entry.id(), entry);
        }
    }

    /** Returns the catalogue, which is built on first use. */
    public static SchemaCatalog bundled() {
        return Holder.BUNDLED;
    }

    /** Returns all subjects, sorted. */
    public List<String> subjects() {
        return List.copyOf(bySubject.keySet());
    }

    /** Returns a subject's versions, oldest first; empty for an unknown subject. */
    public List<Entry> versions(String subject) {
        return List.copyOf(bySubject.getOrDefault(subject, List.of()));
    }

    /** Returns the schema with this decimal id. */
    public Optional<Entry> byId(String id) {
        try {
            return Optional.ofNullable(byId.get(Integer.parseInt(id)));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the topics whose records can have this schema; empty for a nested type, a query or a
     * state row.
     */
    public static List<String> topicsOf(Entry entry) {
        return Topics.ALL.stream()
                .filter(topic -> includes(topic.valueType(), entry.schema().getName()))
                .map(Topic::baseName)
                .toList();
    }

    private static boolean includes(Class<?> type, String name) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .anyMatch(option -> includes(option, name))
                : type.getSimpleName().equals(name);
    }

    private static final class Holder {
        static final SchemaCatalog BUNDLED = new SchemaCatalog();
    }
}
