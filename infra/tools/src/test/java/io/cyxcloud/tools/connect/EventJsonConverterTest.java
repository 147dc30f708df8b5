package io.cyxcloud.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.UUID;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;
import org.junit.jupiter.api.Test;

/** Loads the converter named in the example configuration the way Kafka Connect does. */
class EventJsonConverterTest {
    private static final Path EXAMPLE =
            Path.of("../dist/deploy", "analytics", "placements.properties");

    @Test
    void convertsPlacementsToJson() throws Exception {
        Properties example = new Properties();
        try (var reader = Files.newBufferedReader(EXAMPLE)) {
            example.load(reader);
        }
        Converter converter =
                ServiceLoader.load(Converter.class).stream()
                        .filter(found ->
                                found.type()
                                        .getName()
                                        .equals(example.getProperty("value.converter")))
                        .findFirst()
                        .orElseThrow()
                        .get();
        converter.configure(Map.of(), false);
        String topic = example.getProperty("topics");
        assertThat(topic).isEqualTo(Topics.PLACEMENTS.name());
        ShardId shard = new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), 3), 4);
        byte[] record =
                AvroCodec.forEvents(PlacementEvent.class)
                        .encode(new ShardRedirected(shard, new DiskId("a"), new DiskId("b"), 5));

        Headers marker = RecordMarker.of(topic, record);
        SchemaAndValue value = converter.toConnectData(topic, marker, record);

        assertThat(value.schema()).isEqualTo(Schema.STRING_SCHEMA);
        JsonNode json = Json.MAPPER.readTree((String) value.value());
        assertThat(json.required("type").asText()).isEqualTo("ShardRedirected");
        assertThat(json.required("to").asText()).isEqualTo("b");
        assertThatThrownBy(() -> converter.toConnectData("orders", marker, record))
                .isInstanceOf(DataException.class);
        byte[] unknown = {0, 0, 0, 0, 7};
        assertThatThrownBy(() ->
                        converter.toConnectData(topic, RecordMarker.of(topic, unknown), unknown))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("upgrade this plugin");
        for (byte[] foreign : Arrays.asList(null, new byte[0], new byte[3], unknown, record)) {
            assertThat(converter.toConnectData(topic, new RecordHeaders(), foreign))
                    .isEqualTo(SchemaAndValue.NULL);
        }
        byte[] padding = {};
        assertThat(converter.toConnectData(topic, RecordMarker.of(topic, padding), padding))
                .isEqualTo(SchemaAndValue.NULL);
    }
}
