package io.cyxcloud.cli.log;

import io.cyxcloud.console.schemas.SchemaCatalog;
import io.cyxcloud.console.schemas.SchemaCatalog.Entry;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the Avro schemas of this release. It needs no cluster. */
@Command(
        name = "schemas",
        description = "List the schemas of the event log, or print one.",
        footer = {
            "Examples:",
            "  cyxcloud schemas --topic object-events",
            "  cyxcloud schemas ObjectCommitted"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SchemasCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "NAME|ID",
            arity = "0..1",
            description = "Print this schema: a record name for its latest version, or an id.")
    private @Nullable String name;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "List only the records of this topic.")
    private @Nullable String topic;

    @Option(
            names = "--all",
            description = "Also list earlier versions, nested types, queries and state rows.")
    private boolean all;

    @Option(names = "--json", description = "List one JSON object per line.")
    private boolean json;

    record SchemaRow(String name, int version, int id, List<String> topics) {}

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (name == null) {
            List<SchemaRow> rows = rows();
            out.print(json ? EventJson.lines(rows) : table(rows));
        } else if (topic != null || all) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--topic and --all select a list: omit them, or omit " + name);
        } else {
            Schema schema = find(name).schema();
            out.println(
                    json
                            ? schema.toString()
                            : Json.MAPPER.readTree(schema.toString()).toPrettyString());
        }
        out.flush();
        return 0;
    }

    private static Entry find(String name) {
        SchemaCatalog catalog = SchemaCatalog.bundled();
        return catalog.byId(name)
                .or(() ->
                        catalog.subjects().stream()
                                .filter(subject ->
                                        subject.equals(name) || subject.endsWith("." + name))
                                .findFirst()
                                .map(subject -> catalog.versions(subject).getLast()))
                .orElseThrow(() ->
                        new OperatorException(
                                "this release has no schema %s. 'cyxcloud schemas --all' lists them"
                                        .formatted(name)));
    }

    private List<SchemaRow> rows() {
        String selected = topic == null ? null : baseName(topic);
        SchemaCatalog catalog = SchemaCatalog.bundled();
        return catalog.subjects().stream()
                .map(catalog::versions)
                .flatMap(versions -> all ? versions.stream() : Stream.of(versions.getLast()))
                .map(entry ->
                        new SchemaRow(
                                entry.schema().getName(),
                                entry.version(),
                                entry.id(),
                                SchemaCatalog.topicsOf(entry)))
                .filter(row ->
                        selected != null
                                ? row.topics().contains(selected)
                                : all || !row.topics().isEmpty())
                .toList();
    }

    private static String baseName(String topic) {
        List<String> names = Topics.ALL.stream().map(Topic::baseName).toList();
        return names.stream()
                .filter(known -> known.equals(topic) || known.equals("cyx." + topic))
                .findFirst()
                .orElseThrow(() ->
                        new OperatorException(
                                "unknown topic %s. Choose from: %s"
                                        .formatted(topic, String.join(", ", names))));
    }

    private static String table(List<SchemaRow> rows) {
        int width = rows.stream().mapToInt(row -> row.name().length()).max().orElse(0);
        String format = "%-" + width + "s  %7s  %-10s  %s";
        StringBuilder out =
                new StringBuilder(format.formatted("name", "version", "id", "topics")).append('\n');
        for (SchemaRow row : rows) {
            out.append(
                            format.formatted(
                                            row.name(),
                                            row.version(),
                                            row.id(),
                                            String.join(", ", row.topics()))
                                    .stripTrailing())
                    .append('\n');
        }
        return out.toString();
    }
}
