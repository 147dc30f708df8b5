package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.codec.SchemaBundle.Version;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.RulesRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.SchemaParser;
import org.apache.avro.generic.GenericData;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that every version of a schema can read every other version. A changed schema needs a new
 * line in the history, which {@code mvn -pl events test -Dschemas.accept=true} appends.
 */
class SchemaHistoryTest {
    /** The modules that have schemas. Each may use the types of those before it. */
    private static final List<Path> MODULES =
            Stream.of(
                            "events",
                            "placement-streams/client",
                            "placement-streams/server",
                            "repair-streams")
                    .map(name -> Path.of("..", name))
                    .toList();

    private static final Path SOURCES = Path.of("src/main/avro");

    private static final Path HISTORY =
            Path.of("src/main/resources/io/cyxcloud/events/codec", SchemaBundle.HISTORY);

    /**
     * A line has a rules version, the last release before it, and the digest of its schemas. It is
     * final once the changelog has a later release.
     */
    private static final Path SEALS = Path.of("src/test/resources/schema-seals.txt");

    @BeforeAll
    static void appendChangedSchemasIfAccepted() throws IOException {
        if (Boolean.getBoolean("schemas.accept")) {
            // An id ignores documentation and annotations, so such a change replaces its line.
            Map<Integer, Schema> lines = new LinkedHashMap<>();
            SchemaBundle before = history();
            Stream.concat(before.schemas().stream(), current().values().stream())
                    .forEach(schema -> lines.put(SchemaBundle.idOf(schema), schema));
            var after =
                    SchemaBundle.parse(
                            lines.values().stream()
                                    .map(schema -> line(schema, before.since(schema)))
                                    .toList());
            Files.write(SEALS, seals(after));
            for (Path module : MODULES) {
                Files.write(
                        module.resolve(HISTORY),
                        lines.values().stream()
                                .filter(schema -> moduleOf(schema).equals(module))
                                .map(schema -> line(schema, before.since(schema)))
                                .toList());
            }
        }
    }

    @Test
    void everyCurrentSchemaIsTheLatestOfItsHistory() throws IOException {
        Map<String, Schema> latest = new TreeMap<>();
        history().schemas().forEach(schema -> latest.put(schema.getName(), schema));
        assertThat(current())
                .isNotEmpty()
                .allSatisfy((name, schema) ->
                        assertThat(latest.get(name))
                                .as("latest version of %s; add it with -Dschemas.accept=true", name)
                                .hasToString(schema.toString()));
    }

    @Test
    void theHistoryMatchesItsSeals() throws IOException {
        assertThat(Files.readAllLines(SEALS))
                .as("update them with -Dschemas.accept=true")
                .isEqualTo(seals(history()));
    }

    @Test
    void aReleasedSchemaChangesOnlyWithANewRulesVersion() {
        String first =
                "{\"type\":\"record\",\"name\":\"A\",\"fields\":[{\"name\":\"n\",\"type\":\"int\",\"default\":0}]}";
        String second = first.replace("\"n\"", "\"m\"");
        List<String> sealed = seals(SchemaBundle.parse(List.of(first)), 1, List.of(), "none");
        for (var lines :
                List.of(
                        List.of(first, second),
                        List.of(second),
                        List.of(first.replace('0', '1')))) {
            SchemaBundle changed = SchemaBundle.parse(lines);
            assertThat(seals(changed, 1, sealed, "none")).isNotEqualTo(sealed);
            assertThatThrownBy(() -> seals(changed, 1, sealed, "0.1.0"))
                    .hasMessageContaining("is released");
        }
        var next = SchemaBundle.parse(List.of(first, "{\"since\":2," + second.substring(1)));
        assertThat(seals(next, 2, sealed, "0.1.0")).hasSize(2).startsWith(sealed.getFirst());
    }

    /** A default is the value of a field in all records from before the field. */
    @Test
    void laterRulesKeepTheDefaultsAndTheRowsOfCheckpoints() throws IOException {
        Map<String, String> defaults = new TreeMap<>();
        for (Version version : history().versions()) {
            boolean isFirst = version.since() == RulesRange.FIRST;
            assertThat(isFirst || !version.name().equals("StateRow"))
                    .as("ContainerFile.pairs reads only one version of StateRow")
                    .isTrue();
            defaults(version)
                    .forEach((field, value) -> {
                        String before = defaults.put(field, value);
                        assertThat(isFirst ? null : before)
                                .as("the default of %s", field)
                                .isIn(null, value);
                    });
        }
    }

    @Test
    void everyVersionReadsEveryOther() throws IOException {
        assertThat(incompatibilities(history())).isEmpty();
    }

    @Test
    void addingOrRemovingAFieldNeedsADefault() {
        String empty = "{\"type\":\"record\",\"name\":\"A\",\"fields\":[]}";
        String required = empty.replace("[]", "[{\"name\":\"n\",\"type\":\"int\"}]");
        String optional = required.replace("\"int\"", "\"int\",\"default\":0");
        assertThat(incompatibilities(SchemaBundle.parse(List.of(empty, optional)))).isEmpty();
        assertThat(incompatibilities(SchemaBundle.parse(List.of(empty, required))))
                .containsExactly("A: version 2 cannot read version 1");
        assertThat(incompatibilities(SchemaBundle.parse(List.of(required, empty))))
                .containsExactly("A: version 1 cannot read version 2");
    }

    /** Otherwise no later version could add a symbol. Folds reject newer schemas regardless. */
    @Test
    void everyEnumHasADefault() throws IOException {
        assertThat(history().schemas())
                .allSatisfy(schema ->
                        assertThat(schema.toString())
                                .doesNotContainPattern("\"symbols\":\\[[^]]*](?!,\"default\")"));
    }

    @Test
    void everyRecordAndFieldIsDocumented() throws IOException {
        for (Schema schema : history().schemas()) {
            assertThat(schema.getDoc()).as(schema.getName()).isNotBlank();
            assertThat(schema.getFields())
                    .allSatisfy(f ->
                            assertThat(f.doc()).as(schema.getName() + "." + f.name()).isNotBlank());
        }
    }

    @Test
    void idsAreDistinctAndBundled() throws IOException {
        assertThat(history().size()).isGreaterThanOrEqualTo(current().size());
        current().values().stream()
                .filter(schema -> moduleOf(schema).equals(MODULES.getFirst()))
                .forEach(schema ->
                        assertThat(SchemaBundle.events().byId(SchemaBundle.idOf(schema)))
                                .isEqualTo(schema));
    }

    static String line(Schema schema, int since) {
        return (since == RulesRange.FIRST ? "{" : "{\"since\":" + since + ",")
                + schema.toString().substring(1);
    }

    private static List<String> incompatibilities(SchemaBundle bundle) {
        List<String> found = new ArrayList<>();
        for (Version reader : bundle.versions()) {
            for (Version writer : bundle.versions()) {
                if (reader.name().equals(writer.name())
                        && SchemaCompatibility.checkReaderWriterCompatibility(
                                                reader.schema(), writer.schema())
                                        .getType()
                                != SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE) {
                    found.add(
                            "%s: version %d cannot read version %d"
                                    .formatted(reader.name(), reader.number(), writer.number()));
                }
            }
        }
        return found;
    }

    /** Returns the current record schemas by name. */
    private static Map<String, Schema> current() throws IOException {
        Map<String, Schema> schemas = new TreeMap<>();
        SchemaParser parser = new SchemaParser();
        for (Path module : MODULES) {
            try (Stream<Path> files = Files.list(module.resolve(SOURCES))) {
                for (Path file : files.toList()) {
                    parser.parse(file);
                }
            }
            for (Schema schema : parser.getParsedNamedSchemas()) {
                if (schema.getType() == Schema.Type.RECORD) {
                    useJavaStrings(schema);
                    schemas.put(schema.getName(), schema);
                }
            }
        }
        return schemas;
    }

    /** Makes Avro's readers return a {@link String} instead of their own type. */
    private static void useJavaStrings(Schema schema) {
        switch (schema.getType()) {
            case RECORD -> schema.getFields().forEach(field -> useJavaStrings(field.schema()));
            case UNION -> schema.getTypes().forEach(SchemaHistoryTest::useJavaStrings);
            case ARRAY -> useJavaStrings(schema.getElementType());
            case MAP -> {
                GenericData.setStringType(schema, GenericData.StringType.String);
                useJavaStrings(schema.getValueType());
            }
            case STRING -> GenericData.setStringType(schema, GenericData.StringType.String);
            default -> {}
        }
    }

    /** A schema whose source was removed stays in the history of the first module. */
    private static Path moduleOf(Schema schema) {
        Path source = SOURCES.resolve(schema.getName() + ".avsc");
        return MODULES.stream()
                .filter(module -> Files.exists(module.resolve(source)))
                .findFirst()
                .orElse(MODULES.getFirst());
    }

    private static SchemaBundle history() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path module : MODULES) {
            lines.addAll(Files.readAllLines(module.resolve(HISTORY)));
        }
        return SchemaBundle.parse(lines);
    }

    private static List<String> seals(SchemaBundle bundle) throws IOException {
        var heading =
                Pattern.compile("(?m)^## \\[(\\d[^]]*)]")
                        .matcher(Files.readString(Path.of("../CHANGELOG.md")));
        return seals(
                bundle,
                RulesRange.SUPPORTED.newest(),
                Files.readAllLines(SEALS),
                heading.find() ? heading.group(1) : "none");
    }

    /** Returns the new lines of {@link #SEALS}, and fails if a final one would change. */
    private static List<String> seals(
            SchemaBundle bundle, int newest, List<String> before, String lastRelease) {
        List<String> seals = new ArrayList<>();
        for (int rules = RulesRange.FIRST; rules <= newest; rules++) {
            Map<String, String> schemas = new TreeMap<>();
            for (Version one : bundle.versions()) {
                if (one.since() == rules) {
                    schemas.merge(
                            one.name(),
                            SchemaBundle.idOf(one.schema()) + " " + defaults(one),
                            String::concat);
                }
            }
            long digest =
                    SchemaNormalization.fingerprint64(
                            schemas.toString().getBytes(StandardCharsets.UTF_8));
            String follows =
                    rules > before.size() ? lastRelease : before.get(rules - 1).split(" ", 3)[1];
            seals.add(rules + " " + follows + " " + Long.toHexString(digest));
            if (!follows.equals(lastRelease)) {
                assertThat(seals.getLast())
                        .as(
                                "rules version %s is released; see 'Changing a rule' in CONTRIBUTING.md",
                                rules)
                        .isEqualTo(before.get(rules - 1));
            }
        }
        return seals;
    }

    private static Map<String, String> defaults(Version version) {
        Map<String, String> defaults = new TreeMap<>();
        for (JsonNode field :
                Json.parse(version.schema().toString(), JsonNode.class).path("fields")) {
            if (field.has("default")) {
                defaults.put(
                        version.name() + "." + field.path("name").asText(),
                        field.path("default").toString());
            }
        }
        return defaults;
    }
}
