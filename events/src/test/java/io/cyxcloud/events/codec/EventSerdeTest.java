package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

class EventSerdeTest {
    private static final StreamId STREAM = new StreamId(new UUID(1, 2));
    private static final WrappedKey KEY =
            new WrappedKey("kek-1", Bytes.ofHex("00ff"), Bytes.ofHex("0102030405060708"));

    private static CommitObject commit(ObjectBody body) {
        return CommitObject.withoutAnnotations(
                new CommandId(new UUID(3, 4)),
                new BucketId(new UUID(5, 6)),
                "a/\u00e4 +%.txt",
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(new UUID(7, 8)), 1_700_000_000_000L),
                        ObjectContent.withoutParts(
                                "d41d8cd98f00b204e9800998ecf8427e",
                                Map.of("CRC32", "AAAAAA=="),
                                body),
                        ObjectAttributes.DEFAULT.withMetadata(
                                Map.of("content-type", "text/plain", "cache-control", "no-cache"),
                                Map.of("owner", "x"))),
                new WriteCondition.IfEtag("abc"));
    }

    private static ChunkPlaced placed() {
        return new ChunkPlaced(
                new ChunkId(STREAM, 3),
                "STANDARD",
                RedundancyScheme.RS_10_4,
                9,
                1001,
                101,
                IntStream.range(0, 14).mapToObj(i -> new DiskId("n" + i)).toList(),
                1,
                0,
                List.of());
    }

    @Test
    void roundTripsValues() {
        var inline = commit(new ObjectBody.Inline(KEY, Bytes.ofHex("beef"), 2));
        var streamed =
                commit(
                        new ObjectBody.Streamed(
                                List.of(StreamManifest.uniform(STREAM, 4096, 2, 5000, KEY))));
        var serde = new EventSerde<>(ObjectCommand.class);
        for (ObjectCommand command : List.of(inline, streamed)) {
            byte[] bytes = serde.serializer().serialize("t", command);
            assertThat(serde.deserializer().deserialize("t", bytes)).isEqualTo(command);
        }
        var map =
                new ClusterMap(
                        7,
                        List.of(
                                new DiskInfo(
                                        new DiskId("n1"),
                                        new DiskLocation("dc1", "r1"),
                                        new DiskEndpoint("127.0.0.1", 7001),
                                        1L << 40,
                                        DiskHealth.DRAINING)));
        AvroCodec<ClusterMap> codec = AvroCodec.forEvents(ClusterMap.class);
        assertThat(codec.decode(codec.encode(map))).isEqualTo(map);
    }

    @Test
    void codecAndApicurioSerdeWriteTheSameBytes() {
        byte[] bySerde =
                new EventSerde<>(PlacementEvent.class).serializer().serialize("t", placed());
        assertThat(AvroCodec.forEvents(PlacementEvent.class).encode(placed())).isEqualTo(bySerde);
    }

    @Test
    void resolvesAnEarlierVersionOfASchema() {
        String current = SchemaBundle.events().current(ChunkPlaced.class).toString();
        String earlier =
                current.replaceFirst(
                        "\"fields\":\\[", "$0{\"name\":\"removed\",\"type\":\"null\"},");
        var codec =
                new AvroCodec<>(ChunkPlaced.class, SchemaBundle.parse(List.of(earlier, current)));
        byte[] bytes = codec.encode(placed());
        ByteBuffer.wrap(bytes).putInt(1, SchemaBundle.idOf(new Schema.Parser().parse(earlier)));

        assertThat(new EventSerde<>(codec).deserializer().deserialize("t", bytes))
                .isEqualTo(placed());
    }

    @Test
    void passesTombstonesThrough() {
        var serde = new EventSerde<>(PlacementEvent.class);
        assertThat(serde.deserializer().deserialize("t", null)).isNull();
    }

    @Test
    void everyTopicHasASerde() {
        assertThat(Topics.ALL)
                .allSatisfy(
                        t -> assertThat(new EventSerde<>(t.valueType()).serializer()).isNotNull());
    }

    @Test
    void corruptBytesThrowUnreadableRecordException() {
        AvroCodec<PlacementEvent> codec = AvroCodec.forEvents(PlacementEvent.class);
        byte[] good = codec.encode(placed());
        for (int length = 0; length < good.length; length++) {
            byte[] truncated = java.util.Arrays.copyOf(good, length);
            assertThatThrownBy(() -> codec.decode(truncated))
                    .as("truncated to " + length)
                    .isInstanceOf(UnreadableRecordException.class);
        }
        byte[] otherType =
                AvroCodec.forEvents(ObjectCommand.class)
                        .encode(commit(new ObjectBody.Streamed(List.of())));
        assertThatThrownBy(() -> codec.decode(otherType))
                .isInstanceOf(UnreadableRecordException.class)
                .hasMessageContaining("CommitObject is not a PlacementEvent");
        assertThatThrownBy(() ->
                        new EventSerde<>(BucketCommand.class).deserializer().deserialize("t", good))
                .isInstanceOf(UnreadableRecordException.class);
    }
}
