package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.SchemaAdded;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.events.value.StreamId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordDecoderTest {
    private static final String TOPIC = Topics.OBJECT_COMMANDS.name();
    private static final int PARTITIONS = 4;
    private static final byte[] KEY = {1};
    private static final BucketId BUCKET = new BucketId(new UUID(1, 2));
    private static final ObjectCommand COMMAND =
            new DeleteObject(
                    new CommandId(new UUID(3, 4)), BUCKET, "k", new Always(), 5, null, false);
    private static final byte[] VALUE = AvroCodec.forEvents(ObjectCommand.class).encode(COMMAND);
    private static final int OWNER =
            RecordKeys.partition(RecordKeys.ofObject(BUCKET, "k"), PARTITIONS);

    private final RecordDecoder<ObjectCommand> decoder =
            RecordDecoder.strict(Topics.OBJECT_COMMANDS, () -> PARTITIONS);
    private final RecordDecoder<ObjectCommand> apicurio = decoder.withApicurio();

    @Test
    void readsAMarkedRecord() {
        assertThat(decoder.read(record(OWNER, KEY, VALUE, RecordMarker.of(TOPIC, VALUE))))
                .contains(COMMAND);
    }

    @Test
    void aValidValueWithoutAMarkerIsForeign() {
        assertForeign(record(OWNER, KEY, VALUE, new RecordHeaders()));
    }

    @Test
    void theMarkerFormatIsFrozen() {
        // 0xe3069283 is the CRC32C check value, of the ASCII digits 1 to 9.
        byte[] rest = "56789".getBytes(StandardCharsets.UTF_8);
        assertThat(RecordMarker.of("1234", rest).lastHeader("cyx").value())
                .isEqualTo(HexFormat.of().parseHex("e3069283"));
    }

    @Test
    void anUnknownIdIsNewerWithAMarkerAndForeignWithout() {
        for (int id : new int[] {0, 7, 100_001, (1 << 30) + 12_345, Integer.MAX_VALUE, -1}) {
            byte[] value = ByteBuffer.allocate(9).put((byte) 0).putInt(id).array();
            assertForeign(record(OWNER, KEY, value, new RecordHeaders()));
            ConsumerRecord<byte[], byte[]> marked =
                    record(OWNER, KEY, value, RecordMarker.of(TOPIC, value));
            assertThatThrownBy(() -> decoder.read(marked))
                    .isInstanceOf(UnknownSchemaException.class)
                    .hasMessageContaining("upgrade")
                    .hasMessageContaining(TOPIC + "/" + OWNER + "/9");
        }
    }

    @Test
    void aCopiedOrMalformedMarkerDoesNotCount() {
        byte[] value = VALUE.clone();
        value[4]++;
        for (Headers headers :
                List.of(
                        RecordMarker.of(TOPIC, VALUE),
                        RecordMarker.of("other", value),
                        new RecordHeaders().add(RecordMarker.HEADER, null),
                        new RecordHeaders().add(RecordMarker.HEADER, new byte[0]))) {
            assertForeign(record(OWNER, KEY, value, headers));
        }
    }

    @Test
    void malformedValuesAreForeign() {
        byte[] otherType = AvroCodec.forEvents(SchemaAdded.class).encode(new SchemaAdded("{}"));
        byte[] json = "{\"a\": 1}".getBytes(StandardCharsets.UTF_8);
        List<byte[]> values = new ArrayList<>(List.of(json, otherType));
        values.add(Arrays.copyOf(VALUE, VALUE.length + 1));
        IntStream.range(0, VALUE.length).forEach(size -> values.add(Arrays.copyOf(VALUE, size)));
        values.forEach(value -> assertForeign(record(OWNER, KEY, value, new RecordHeaders())));
        assertForeign(record(OWNER, KEY, null, new RecordHeaders()));
        assertForeign(record(OWNER, null, VALUE, RecordMarker.of(TOPIC, VALUE)));
    }

    @Test
    void aStreamIsForeignOutsideItsPartitionWhateverCountTheDecoderKnows() {
        var placements = RecordDecoder.strict(Topics.PLACEMENTS, () -> 1);
        byte[] value =
                AvroCodec.forEvents(PlacementEvent.class)
                        .encode(
                                new PlacementEvent.StreamAbandoned(
                                        StreamId.pinned(new UUID(1, 3), 4), 1));
        Headers marker = RecordMarker.of(Topics.PLACEMENTS.name(), value);
        assertThat(placements.read(record(3, KEY, value, marker))).isPresent();
        assertThat(placements.classify(record(0, KEY, value, marker)))
                .isEqualTo(new Decoded.Foreign<>("StreamAbandoned belongs on partition 3"));
    }

    @Test
    void aCommandStaysValidAfterItsKeyHasMoved() {
        int other = (OWNER + 1) % PARTITIONS;
        assertThat(decoder.read(record(other, KEY, VALUE, RecordMarker.of(TOPIC, VALUE))))
                .contains(COMMAND);
    }

    @Test
    void aMarkedEmptyValueIsPadding() {
        byte[] empty = {};
        assertThat(decoder.classify(record(0, empty, empty, RecordMarker.of(TOPIC, empty))))
                .isInstanceOf(Decoded.Padding.class);
    }

    /** Covers huge lengths, invalid union and enum indexes, and values that constructors reject. */
    @Test
    void garbageBehindAnyKnownIdNeverThrowsOnAnyTopic() {
        long seed = Long.getLong("seed", System.nanoTime());
        Random random = new Random(seed);
        byte[] hugeLength = HexFormat.of().parseHex("e0ffffff0f");
        int[] ids = SchemaBundle.events().schemas().stream().mapToInt(SchemaBundle::idOf).toArray();
        for (Topic<?> topic : Topics.ALL) {
            RecordDecoder<?> any = RecordDecoder.strict(topic, () -> PARTITIONS);
            for (int id : ids) {
                for (int round = 0; round < 8; round++) {
                    ByteBuffer value = ByteBuffer.allocate(120).put((byte) 0).putInt(id);
                    int hugeAt = 5 + random.nextInt(80);
                    while (value.position() < hugeAt) {
                        value.put(
                                (byte) (round % 2 == 0 ? 2 * random.nextInt(2) : random.nextInt()));
                    }
                    value.put(hugeLength);
                    assertThat(any.classify(record(0, KEY, value.array(), new RecordHeaders())))
                            .as("-Dseed=%d", seed)
                            .isInstanceOf(Decoded.Foreign.class);
                    Headers marker = RecordMarker.of(topic.name(), value.array());
                    assertThatCode(() -> any.classify(record(0, KEY, value.array(), marker)))
                            .as("-Dseed=%d", seed)
                            .doesNotThrowAnyException();
                }
            }
        }
    }

    @Test
    void apicurioClassifiesValidAndDamagedRecordsTheSameWay() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("RecordDecoderTest seed: " + seed);
        Random random = new Random(seed);
        Topics.ALL.forEach(topic -> assertSameClassification(topic, random));
    }

    private static <T> void assertSameClassification(Topic<T> topic, Random random) {
        RecordDecoder<T> direct = RecordDecoder.strict(topic, () -> 2);
        RecordDecoder<T> apicurio = direct.withApicurio();
        AvroCodec<T> codec = AvroCodec.strict(topic.valueType());
        RandomRecords any = new RandomRecords(random);
        for (int round = 0; round < 10; round++) {
            byte[] valid = codec.encode(topic.valueType().cast(any.of(topic.valueType())));
            for (int damage = 0; damage < 20; damage++) {
                byte[] value =
                        Arrays.copyOf(
                                valid,
                                damage == 1 ? random.nextInt(valid.length + 2) : valid.length);
                if (damage > 1) {
                    value[random.nextInt(value.length)] = (byte) random.nextInt();
                }
                var record = record(0, KEY, value, RecordMarker.of(topic.name(), value));
                Decoded<T> expected = direct.classify(record);
                if (expected instanceof Decoded.Newer) {
                    // the libraries word the reason differently
                    assertThat(apicurio.classify(record)).isInstanceOf(Decoded.Newer.class);
                } else {
                    assertThat(apicurio.classify(record)).isEqualTo(expected);
                }
            }
        }
    }

    private void assertForeign(ConsumerRecord<byte[], byte[]> record) {
        assertThat(apicurio.classify(record)).isEqualTo(decoder.classify(record));
        assertThat(decoder.classify(record)).isInstanceOf(Decoded.Foreign.class);
        assertThat(decoder.read(record)).isEmpty();
    }

    private static ConsumerRecord<byte[], byte[]> record(
            int partition, byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        return new ConsumerRecord<>(
                TOPIC,
                partition,
                9,
                1,
                TimestampType.CREATE_TIME,
                0,
                0,
                key,
                value,
                headers,
                Optional.empty());
    }

    @Test
    void noReaderAcceptsAKnownSchemaUnderLaterRules() {
        int later = RulesRange.SUPPORTED.newest() + 1;
        var record =
                record(OWNER, KEY, VALUE, RulesHeader.add(RecordMarker.of(TOPIC, VALUE), later));
        for (var reader :
                List.of(
                        decoder,
                        apicurio,
                        RecordDecoder.lenient(Topics.OBJECT_COMMANDS, () -> PARTITIONS))) {
            assertThatThrownBy(() -> reader.read(record))
                    .hasMessageContaining("needs rules version " + later);
        }
        assertForeign(record(OWNER, KEY, VALUE, RulesHeader.add(new RecordHeaders(), later)));
    }
}
