package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.RulesRange;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

@SuppressWarnings("SameNameButDifferent") // Both releases need the same Avro names.
class SchemaDowngradeTest {
    private static final String OLD =
            """
            {"type":"record","name":"Item","fields":[{"name":"tags","type":\
            {"type":"map","values":"long","avro.java.string":"String"}},{"name":"color","type":\
            {"type":"enum","name":"Color","symbols":["RED"],"default":"RED"}}]}\
            """;
    private static final String NEW =
            SchemaHistoryTest.line(
                    new Schema.Parser()
                            .parse(
                                    OLD.replace("[\"RED\"", "[\"RED\",\"BLUE\"")
                                            .replace(
                                                    "}]}",
                                                    "},{\"name\":\"added\",\"type\":\"int\",\"default\":7}]}")),
                    2);
    private static final Map<String, Long> TAGS = Map.of("a", 1L, "p", 2L, "zz", 3L);

    private final AvroCodec<Item> codec =
            new AvroCodec<>(Item.class, SchemaBundle.parse(List.of(NEW, OLD)));

    public enum Color {
        RED,
        BLUE
    }

    public record Item(Map<String, Long> tags, Color color, int added) {}

    public interface Earlier {
        enum Color {
            RED
        }

        record Item(Map<String, Long> tags, Color color) {}
    }

    @Test
    void writesTheBytesOfTheEarlierReleaseUntilTheFinalization() {
        var earlier = new AvroCodec<>(Earlier.Item.class, SchemaBundle.parse(List.of(OLD)));
        byte[] expected = earlier.encode(new Earlier.Item(TAGS, Earlier.Color.RED));
        Item item = new Item(TAGS, Color.RED, 7);
        assertThat(codec.encode(item, RulesRange.of(1))).isEqualTo(expected);
        assertThat(codec.encode(item, new RulesRange(1, 2))).as("a replay").isEqualTo(expected);
        assertThatThrownBy(() -> earlier.decode(codec.encode(item, RulesRange.of(2))))
                .isInstanceOf(UnknownSchemaException.class);
    }

    @Test
    void refusesANewFieldSymbolOrRecordUntilTheFinalization() {
        for (Item item : List.of(new Item(TAGS, Color.RED, 8), new Item(TAGS, Color.BLUE, 7))) {
            assertThatThrownBy(() -> codec.encode(item, RulesRange.of(1)))
                    .hasMessageContaining("--finalize");
            assertThat(codec.decode(codec.encode(item, new RulesRange(1, 2)))).isEqualTo(item);
        }
        var ofNewRecord = new AvroCodec<>(Item.class, SchemaBundle.parse(List.of(NEW)));
        assertThatThrownBy(() -> ofNewRecord.encode(new Item(TAGS, Color.RED, 7), RulesRange.of(1)))
                .isInstanceOf(RulesException.class);
    }
}
