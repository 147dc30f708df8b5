package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.SchemaBundle.Version;
import io.cyxcloud.events.value.RulesRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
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

    @BeforeAll
    static void appendChangedSchemasIfAccepted() throws IOException {
        if (Boolean.getBoolean("schemas.accept")) {
            // An id ignores documentation and annotations, so such a change replaces its line.
            Map<Integer, Schema> lines = new LinkedHashMap<>();
            SchemaBundle before = history();
            Stream.concat(before.schemas().stream(), current().values().stream())
                    .forEach(schema -> lines.put(SchemaBundle.idOf(schema), schema));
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
}
