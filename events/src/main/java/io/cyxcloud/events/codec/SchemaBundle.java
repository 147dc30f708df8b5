package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.RulesRange;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;

/**
 * Looks up schemas by id. Contains every version of every schema, from the {@value #HISTORY} of
 * each module on the class path (one schema per line, oldest first), and can fetch the schemas of
 * newer software from fallback sources. Thread-safe.
 *
 * <p>An id is 30 bits of the CRC-64-AVRO fingerprint of the schema's canonical form, with bit 30
 * set. Writers therefore agree on ids without a registry, and the ids cannot collide with those
 * that a registry assigns from 1 upwards. A test checks that bundled schemas have distinct ids.
 */
public final class SchemaBundle {
    static final String HISTORY = "schema-history.jsonl";

    private static final int ID_BITS = 30;

    /** Begins the line of a schema that is written only from this rules version on. */
    private static final Pattern SINCE = Pattern.compile("\\{\"since\":(\\d+),");

    private final Map<Integer, Version> byId;
    private final Map<String, Schema> currentByName;
    private final Map<Integer, Schema> fetched = new ConcurrentHashMap<>();
    private volatile List<SchemaSource> sources = List.of();

    /** One version of a record's schema. Version numbers start at 1. */
    record Version(String name, int number, Schema schema, int since) {}

    private SchemaBundle(Map<Integer, Version> byId, Map<String, Schema> currentByName) {
        this.currentByName = currentByName;
        this.byId = byId;
    }

    /** Loads a new bundle with the schemas of the event log and no fallback sources. */
    public static SchemaBundle load() {
        String name = SchemaBundle.class.getPackageName().replace('.', '/') + "/" + HISTORY;
        List<String> lines = new ArrayList<>();
        for (URL history : SchemaBundle.class.getClassLoader().resources(name).toList()) {
            try (InputStream in = history.openStream()) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(lines::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        // A module can be on the class path twice.
        return parse(lines.stream().distinct().toList());
    }

    /** Parses the lines of a history, and numbers the versions of each schema in that order. */
    static SchemaBundle parse(List<String> history) {
        Map<Integer, Version> byId = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Schema> current = new HashMap<>();
        for (String line :
                history.stream().sorted(Comparator.comparingInt(SchemaBundle::sinceOf)).toList()) {
            Matcher prefix = SINCE.matcher(line);
            Schema schema =
                    new Schema.Parser().parse(prefix.lookingAt() ? prefix.replaceFirst("{") : line);
            String name = schema.getName();
            current.put(name, schema);
            Version version =
                    new Version(name, counts.merge(name, 1, Integer::sum), schema, sinceOf(line));
            Version other = byId.put(idOf(schema), version);
            if (other != null) {
                throw new IllegalStateException(name + " and " + other.name + " share an id");
            }
        }
        return new SchemaBundle(byId, current);
    }

    private static int sinceOf(String line) {
        Matcher prefix = SINCE.matcher(line);
        return prefix.lookingAt() ? Integer.parseInt(prefix.group(1)) : RulesRange.FIRST;
    }

    /** Returns the rules version that introduced a schema; the newest if it is not bundled. */
    int since(Schema schema) {
        Version version = byId.get(idOf(schema));
        return version == null ? RulesRange.SUPPORTED.newest() : version.since;
    }

    /** Returns the schema that a rules version writes; empty if it lacks the record. */
    Optional<Schema> under(Class<?> type, int rules) {
        return versions().stream()
                .filter(one -> one.name.equals(type.getSimpleName()) && one.since <= rules)
                .reduce((_, later) -> later)
                .map(Version::schema);
    }

    /** Returns the schemas of the event log. */
    public static SchemaBundle events() {
        return Holder.EVENTS;
    }

    public static int idOf(Schema schema) {
        long fingerprint = SchemaNormalization.parsingFingerprint64(schema);
        return (int) (fingerprint & ((1L << ID_BITS) - 1)) | (1 << ID_BITS);
    }

    /** Sets the sources that are tried, in order, for schemas that are not bundled. */
    public void setFallbackSources(List<SchemaSource> from) {
        sources = List.copyOf(from);
    }

    /** Returns a bundle with the same bundled schemas and no fallback sources. */
    SchemaBundle bundledOnly() {
        return new SchemaBundle(byId, currentByName);
    }

    /**
     * Returns the latest version of the schema that has a record class's simple name.
     *
     * @throws IllegalArgumentException if none is bundled
     */
    public Schema current(Class<?> type) {
        Schema schema = currentByName.get(type.getSimpleName());
        if (schema == null) {
            throw new IllegalArgumentException(HISTORY + " has no schema for " + type);
        }
        return schema;
    }

    /**
     * Returns the schema that a record was written with.
     *
     * @throws UnknownSchemaException if neither the bundle nor a fallback source has the id
     */
    public Schema byId(int id) {
        Version version = byId.get(id);
        return version != null ? version.schema : fetched.computeIfAbsent(id, this::fetch);
    }

    private Schema fetch(int id) {
        StringBuilder failures = new StringBuilder();
        for (SchemaSource source : sources) {
            try {
                Optional<Schema> found = source.find(id);
                if (found.isPresent()) {
                    return found.get();
                }
            } catch (RegistryUnavailableException e) {
                failures.append("; ").append(e.getMessage());
            }
        }
        throw new UnknownSchemaException(
                "unknown schema id " + id + ": the record is newer than this software" + failures);
    }

    /** Returns whether the schema is bundled with this software. */
    boolean isBundled(int id) {
        return byId.containsKey(id);
    }

    /** Returns all bundled schemas. */
    public List<Schema> schemas() {
        return byId.values().stream().map(Version::schema).toList();
    }

    Collection<Version> versions() {
        return byId.values();
    }

    public int size() {
        return byId.size();
    }

    private static final class Holder {
        static final SchemaBundle EVENTS = load();
    }
}
