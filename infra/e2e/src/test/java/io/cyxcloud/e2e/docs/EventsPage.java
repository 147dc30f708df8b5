package io.cyxcloud.e2e.docs;

import static java.util.stream.Collectors.joining;

import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/** Renders the topic catalogue, and every Avro type that can occur on a topic. */
final class EventsPage {
    private final Map<String, Schema> types = new TreeMap<>();

    private EventsPage() {}

    static String render() {
        return new EventsPage().page().toString();
    }

    private Page page() {
        Page page =
                new Page("Topics and events")
                        .paragraph(
                                "Values are Avro records in the [wire"
                                        + " format](../internals/formats.md#kafka-records) of"
                                        + " Apicurio's serdes. Consume them with"
                                        + " `isolation.level=read_committed`.")
                        .heading(2, "Topics")
                        .table(
                                List.of(
                                        "topic",
                                        "contents",
                                        "partitioned by",
                                        "retention",
                                        "records"),
                                Topics.ALL.stream().map(this::row).toList())
                        .heading(2, "Types");
        types.forEach((name, schema) -> {
            page.heading(3, name).paragraph(Objects.requireNonNullElse(schema.getDoc(), ""));
            switch (schema.getType()) {
                case ENUM ->
                        page.paragraph(
                                "One of "
                                        + schema.getEnumSymbols().stream()
                                                .map(Page::literal)
                                                .collect(joining(", "))
                                        + ".");
                case FIXED -> page.paragraph(schema.getFixedSize() + " bytes.");
                default -> {
                    if (!schema.getFields().isEmpty()) {
                        page.table(
                                List.of("field", "type", "description"),
                                schema.getFields().stream()
                                        .map(f ->
                                                List.of(
                                                        Page.literal(f.name()),
                                                        link(f.schema()),
                                                        f.doc()))
                                        .toList());
                    }
                }
            }
        });
        return page;
    }

    private List<String> row(Topic<?> topic) {
        List<Schema> records =
                records(topic.valueType()).distinct().map(SchemaBundle.events()::current).toList();
        records.forEach(this::collect);
        String partitioning =
                switch (topic.partitioning()) {
                    case ONE -> "one partition";
                    case OBJECTS -> "object";
                    case CHUNKS -> "stream";
                    case DISKS -> "disk";
                };
        return List.of(
                Page.literal(topic.name()),
                topic.description(),
                partitioning,
                topic.retention().name().toLowerCase(Locale.ROOT),
                records.stream().map(EventsPage::link).collect(joining(", ")));
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(EventsPage::records)
                : Stream.of(type);
    }

    private void collect(Schema schema) {
        switch (schema.getType()) {
            case ARRAY -> collect(schema.getElementType());
            case MAP -> collect(schema.getValueType());
            case UNION -> schema.getTypes().forEach(this::collect);
            case ENUM, FIXED -> types.put(schema.getName(), schema);
            case RECORD -> {
                if (types.put(schema.getName(), schema) == null) {
                    schema.getFields().forEach(field -> collect(field.schema()));
                }
            }
            default -> {}
        }
    }

    private static String link(Schema schema) {
        return switch (schema.getType()) {
            case ARRAY -> "array of " + link(schema.getElementType());
            case MAP -> "map of " + link(schema.getValueType());
            case UNION -> schema.getTypes().stream().map(EventsPage::link).collect(joining(" or "));
            case RECORD, ENUM, FIXED ->
                    "[%s](#%s)"
                            .formatted(schema.getName(), schema.getName().toLowerCase(Locale.ROOT));
            default -> schema.getName();
        };
    }
}
