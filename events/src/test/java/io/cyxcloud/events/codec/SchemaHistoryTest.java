package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.SchemaBundle.Version;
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
import org.apache.avro.specific.SpecificData;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that every version of a schema can read every other version. A changed schema needs a new
 * line in the history, which {@code mvn -pl events test -Dschemas.accept=true} appends.
 */
class SchemaHistoryTest {
    private static final Path HISTORY =
            Path.of("src/main/resources/io/cyxcloud/events/codec", SchemaBundle.HISTORY);

    @BeforeAll
    static void appendChangedSchemasIfAccepted() throws IOException {
        if (Boolean.getBoolean("schemas.accept")) {
            // An id ignores documentation and annotations, so such a change replaces its line.
            Map<Integer, String> lines = new LinkedHashMap<>();
            Stream.concat(history().schemas().stream(), current().values().stream())
                    .forEach(schema -> lines.put(SchemaBundle.idOf(schema), schema.toString()));
            Files.write(HISTORY, lines.values());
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
                                .isEqualTo(schema));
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
    void idsAreDistinctAndBundled() {
        assertThat(SchemaBundle.events().size()).isGreaterThanOrEqualTo(current().size());
        current()
                .values()
                .forEach(schema ->
                        assertThat(SchemaBundle.events().byId(SchemaBundle.idOf(schema)))
                                .isEqualTo(schema));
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
    static Map<String, Schema> current() {
        Map<String, Schema> schemas = new TreeMap<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/avro"))) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString().replace(".avsc", "");
                Class<?> generated = Class.forName("io.cyxcloud.events.avro." + name);
                Schema schema = SpecificData.get().getSchema(generated);
                if (schema.getType() == Schema.Type.RECORD) {
                    schemas.put(name, schema);
                }
            }
        } catch (IOException | ClassNotFoundException e) {
            throw new AssertionError(e);
        }
        return schemas;
    }

    private static SchemaBundle history() throws IOException {
        return SchemaBundle.parse(Files.readAllLines(HISTORY));
    }
}
