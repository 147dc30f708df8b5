package io.cyxcloud.e2e.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.replay.ReplayedPartition;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.utils.Bytes;

/**
 * What one metadata partition of a running server has folded, replied and stored.
 *
 * @param inputs encoded {@link LoggedRecord}s, from the first offsets up to the digest
 * @param replies by offset
 * @param rows by their keys in hex, from a replay that had the server's digest
 */
record RecordedPartition(
        MetadataTable table,
        int number,
        List<byte[]> inputs,
        Map<Long, byte[]> replies,
        String digest,
        Map<String, byte[]> rows) {
    static final AvroCodec<LoggedRecord> INPUT = AvroCodec.forEvents(LoggedRecord.class);

    /** Folds the inputs with the current code, into a new store below a directory. */
    RecordedPartition replay(Path directory) throws InterruptedException {
        Map<Long, byte[]> replied = new TreeMap<>();
        Map<String, byte[]> stored = new TreeMap<>();
        var limits =
                new FoldLimits(
                        MembershipLimits.DEFAULT,
                        GarbageLimits.DEFAULT,
                        Recording.PARTITIONS,
                        2 * Recording.PARTITIONS,
                        _ -> {});
        StandaloneRocksStore store = StandaloneRocksStore.small(directory.resolve(toString()));
        try (var partition = new ReplayedPartition(table, number, store, limits)) {
            for (byte[] input : inputs) {
                LoggedRecord record = INPUT.decode(input);
                partition.fold(record.toConsumerRecord());
                commandId(value(record))
                        .flatMap(id -> partition.reply(record.offset(), id))
                        .ifPresent(reply -> replied.put(record.offset(), encode(reply)));
            }
            String result = partition.digest().digest().toHex();
            new Rows(store)
                    .scanWithHidden(
                            Bytes.wrap(new byte[] {1}),
                            Bytes.wrap(new byte[] {-1}),
                            (key, row) -> {
                                stored.put(HexFormat.of().formatHex(key.get()), row);
                                return true;
                            });
            return new RecordedPartition(table, number, inputs, replied, result, stored);
        } finally {
            store.close();
        }
    }

    /** Compares a replay with this recording, ignoring the fields that were added since. */
    void requireSame(RecordedPartition replayed) {
        assertThat(replayed.replies.keySet())
                .as("replies of %s", this)
                .containsAll(replies.keySet());
        replies.forEach((offset, reply) ->
                requireSame(
                        "reply " + offset, reply, requireNonNull(replayed.replies.get(offset))));
        assertThat(replayed.rows.keySet()).as("rows of %s", this).isEqualTo(rows.keySet());
        rows.forEach((key, row) ->
                requireSame("row " + key, row, requireNonNull(replayed.rows.get(key))));
        // The digest covers the rows' encoding, which an added field changes.
        if (rows.keySet().stream()
                .allMatch(key -> Arrays.equals(rows.get(key), replayed.rows.get(key)))) {
            assertThat(replayed.digest).as("digest of %s", this).isEqualTo(digest);
        }
    }

    private void requireSame(String what, byte[] recorded, byte[] actual) {
        if (!Arrays.equals(recorded, actual)) {
            assertThat(read(actual, recorded))
                    .as("%s of %s", what, this)
                    .isEqualTo(read(recorded, recorded));
        }
    }

    /** Returns the fields of a value that the model's schema has, or else its bytes. */
    private static String read(byte[] value, byte[] model) {
        try {
            return schemaOf(value).getName()
                    + new GenericDatumReader<>(schemaOf(value), schemaOf(model))
                            .read(
                                    null,
                                    DecoderFactory.get()
                                            .binaryDecoder(value, 5, value.length - 5, null));
        } catch (IOException | RuntimeException e) {
            return HexFormat.of().formatHex(value);
        }
    }

    private static Schema schemaOf(byte[] value) {
        return SchemaBundle.events().byId(ByteBuffer.wrap(value).getInt(1));
    }

    /** Returns the decoded value, or the record itself if it is padding. */
    static Object value(LoggedRecord record) {
        if (requireNonNull(record.value()).size() == 0) {
            return record;
        }
        Topic<?> topic =
                Topics.ALL.stream()
                        .filter(one -> one.baseName().equals(record.topic()))
                        .findFirst()
                        .orElseThrow();
        return AvroCodec.strict(topic.valueType()).decode(record.value().toArray());
    }

    static byte[] encode(Object reply) {
        return switch (reply) {
            case BucketReply bucket -> AvroCodec.strict(BucketReply.class).encode(bucket);
            case IdentityReply identity -> AvroCodec.strict(IdentityReply.class).encode(identity);
            default -> AvroCodec.strict(ObjectReply.class).encode((ObjectReply) reply);
        };
    }

    private static Optional<CommandId> commandId(Object value) {
        return switch (value) {
            case BucketCommand command -> Optional.of(command.commandId());
            case IdentityCommand command -> Optional.of(command.commandId());
            case ObjectCommand command -> Optional.of(command.commandId());
            default -> Optional.empty();
        };
    }

    @Override
    public String toString() {
        return table + "-" + number;
    }
}
