package io.cyxcloud.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.log.ArchivedRecords;
import io.cyxcloud.events.log.LogArchive.Segment;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.testkit.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class SegmentBuilderTest {
    private static final int OBJECT_COUNT = 1_000;
    private static final int SIZE_BYTES = 4_096;

    private final Random random = new Random(Seeds.next());
    private final Map<Topic<?>, SegmentBuilder<?>> segments = new HashMap<>();
    private final Map<Topic<?>, AvroCodec<?>> codecs = new HashMap<>();
    private final Map<Long, byte[]> keys = new HashMap<>();
    private long offset;
    private long nowMs = 1_800_000_000_000L;

    /** Covers every record that is written per object, from its PUT until it is packed. */
    @Test
    void aSmallObjectTakesLessThan300ArchivedBytesAndKeepsItsKeysAndMarkers() {
        BucketId bucket = new BucketId(id());
        StreamId pack = new StreamId(id());
        var shape =
                new PackShape(
                        "STANDARD", List.of(), RedundancyScheme.RS_10_4, 16 << 20, OBJECT_COUNT);
        for (int i = 0; i < OBJECT_COUNT; i++) {
            String key = "photos/2026/file-" + random.nextInt(1_000_000);
            byte[] hash = RecordKeys.ofObject(bucket, key);
            var dataKey = new WrappedKey("k1", bytes(60), bytes(8));
            var version =
                    new ObjectVersion(
                            new ObjectIdentity(new VersionId(id()), nowMs),
                            ObjectContent.withoutParts(
                                    bytes(16).toHex(),
                                    Map.of("CRC32", bytes(4).toHex()),
                                    new Inline(dataKey, bytes(SIZE_BYTES), SIZE_BYTES)),
                            ObjectAttributes.DEFAULT.withMetadata(
                                    Map.of("content-type", "image/jpeg"), Map.of()));
            var exact = new ExactVersion(0, version.id());
            var packed = new Packed(pack, i, i * SIZE_BYTES, SIZE_BYTES, dataKey, 1, shape);
            CommandId commit = new CommandId(id());
            var request =
                    new RequestOrigin(
                            "photos",
                            "arn:aws:iam::123456789012:user/alice",
                            "192.0.2.1",
                            bytes(8).toHex());
            var packing = RequestOrigin.system("packing", "photos");

            add(
                    Topics.OBJECT_COMMANDS,
                    hash,
                    new CommitObject(
                            commit,
                            bucket,
                            key,
                            version,
                            new WriteCondition.Always(),
                            WriteMethod.PUT,
                            0,
                            List.of(),
                            request,
                            null));
            add(
                    Topics.OBJECT_EVENTS,
                    hash,
                    new ObjectCommitted(commit, bucket, key, version, null, 0, true, request));
            add(
                    Topics.OBJECT_COMMANDS,
                    hash,
                    new RelocateData(
                            new CommandId(id()), bucket, key, exact, null, packed, null, packing));
            add(
                    Topics.OBJECT_EVENTS,
                    hash,
                    new DataRelocated(bucket, key, version.id(), 0, false, packed, packing));
            add(
                    Topics.STREAM_EVENTS,
                    RecordKeys.ofStream(pack),
                    new PackReferenced(
                            pack,
                            bucket,
                            key,
                            exact,
                            0,
                            i,
                            SIZE_BYTES,
                            OBJECT_COUNT,
                            false,
                            0,
                            offset,
                            nowMs));
            add(
                    Topics.ACCESS_LOG,
                    RecordKeys.ofText("bucket"),
                    new AccessRecord(
                            bytes(8).toHex(),
                            nowMs,
                            random.nextInt(9_000),
                            "PUT",
                            "put_object",
                            "bucket",
                            key,
                            "/bucket/" + key,
                            200,
                            "",
                            false,
                            SIZE_BYTES,
                            0,
                            "root",
                            "ACCESSKEY",
                            "10.0.0.1",
                            true,
                            "aws-cli/2",
                            4,
                            "",
                            ""));
        }

        long sizeBytes = 0;
        for (SegmentBuilder<?> segment : segments.values()) {
            Bytes file = Bytes.copyOf(segment.finish());
            sizeBytes += file.size();
            for (LoggedRecord record : new Segment(0, offset, file).records()) {
                assertThat(record.toConsumerRecord().key()).isEqualTo(keys.remove(record.offset()));
                assertThat(RecordMarker.isPresent(record.toConsumerRecord())).isTrue();
            }
        }
        assertThat(keys).isEmpty();
        System.out.println("archived bytes per object: " + sizeBytes / OBJECT_COUNT);
        assertThat(sizeBytes / OBJECT_COUNT).isLessThan(300);
    }

    @Test
    void aBaselineHasNoDataKeys() {
        Bytes secret = bytes(60);
        var body =
                new Inline(new WrappedKey("k1", secret, bytes(8)), bytes(SIZE_BYTES), SIZE_BYTES);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(id()), nowMs),
                        ObjectContent.withoutParts("e", Map.of(), body),
                        ObjectAttributes.DEFAULT);
        var segment = new SegmentBuilder<>(Topics.OBJECT_EVENTS, 1);
        segment.addState(
                new ObjectCommitted(
                        new CommandId(id()),
                        new BucketId(id()),
                        "key",
                        version,
                        null,
                        0,
                        true,
                        RequestOrigin.UNKNOWN),
                0,
                0,
                nowMs);

        var record =
                new Segment(0, 1, Bytes.copyOf(segment.finish()))
                        .records()
                        .getFirst()
                        .toConsumerRecord();
        assertThat(Bytes.copyOf(record.value()).toHex()).doesNotContain(secret.toHex());
        assertThat(Redactor.isRedacted(record.headers())).isTrue();
    }

    @Test
    void aKeyThatDoesNotFollowFromTheValueIsKept() {
        Bytes key = bytes(16);
        var dataKey = new WrappedKey("k1", bytes(60), bytes(8));
        var shape = new PackShape("STANDARD", List.of(), RedundancyScheme.RS_10_4, SIZE_BYTES, 1);
        var packed = new Packed(new StreamId(id()), 0, 0, 1, dataKey, 1, shape);
        add(
                Topics.OBJECT_EVENTS,
                key.toArray(),
                new DataRelocated(
                        new BucketId(id()),
                        "key",
                        new VersionId(id()),
                        0,
                        false,
                        packed,
                        RequestOrigin.UNKNOWN));

        Bytes file = Bytes.copyOf(segments.values().iterator().next().finish());

        assertThat(new Segment(0, 1, file).records().getFirst().key()).isEqualTo(key);
    }

    @Test
    void aRecordOfNewerSoftwareWithoutItsKeyIsNotSkippedAsForeign() {
        Bytes value = Bytes.copyOf(new byte[] {0, 0x40, 0, 0, 1, 0});
        var stored =
                new LoggedRecord(
                        Topics.OBJECT_EVENTS.baseName(),
                        0,
                        0,
                        nowMs,
                        null,
                        value,
                        List.of(ArchivedRecords.OMITTED_MARKER));
        Bytes file = Bytes.copyOf(SegmentBuilder.encode(List.of(stored)));

        var record = new Segment(0, 1, file).records().getFirst().toConsumerRecord();

        assertThat(RecordDecoder.strict(Topics.OBJECT_EVENTS, () -> 1).classify(record))
                .isInstanceOf(Decoded.Newer.class);
    }

    @Test
    void keepsTheRulesVersion() {
        var topic = Topics.OBJECT_COMMANDS;
        byte[] value =
                AvroCodec.strict(ObjectCommand.class)
                        .encode(new ObjectCommand.IdleTick(new CommandId(id())));
        var record = new ConsumerRecord<>(topic.name(), 0, 0, new byte[1], value);
        RecordMarker.of(topic.name(), value).forEach(record.headers()::add);
        record.headers().add(RulesHeader.NAME, new byte[] {0, 0, 0, 1});
        var segment = new SegmentBuilder<>(topic, 1);
        assertThat(segment.add(record)).isTrue();
        assertThat(new Segment(0, 1, Bytes.copyOf(segment.finish())).records().getFirst().headers())
                .contains(new LoggedHeader(RulesHeader.NAME, Bytes.ofHex("00000001")));
    }

    @SuppressWarnings("unchecked") // Each topic has the codec of its own type.
    private <T> void add(Topic<T> topic, byte[] key, T event) {
        var codec =
                (AvroCodec<T>)
                        codecs.computeIfAbsent(topic, _ -> AvroCodec.strict(topic.valueType()));
        byte[] value = codec.encode(event);
        keys.put(offset, key);
        nowMs += random.nextInt(5);
        var record =
                new ConsumerRecord<>(
                        topic.name(),
                        0,
                        offset++,
                        nowMs,
                        TimestampType.CREATE_TIME,
                        key.length,
                        value.length,
                        key,
                        value,
                        RecordMarker.of(topic.name(), value),
                        Optional.empty());
        assertThat(segments.computeIfAbsent(topic, _ -> new SegmentBuilder<>(topic, 1)).add(record))
                .isTrue();
    }

    private UUID id() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private Bytes bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.copyOf(bytes);
    }
}
