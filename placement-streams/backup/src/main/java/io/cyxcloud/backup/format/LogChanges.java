package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.core.ExportOrder;
import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.SystemBucket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds changes that are worth a backup. Idle ticks, watermarks, padding and the writes of the
 * backup itself are not, or an idle cluster would back up its own backups for ever. Every other
 * record is, including one that cannot be decoded. Blocking and not thread-safe.
 */
public final class LogChanges {
    private static final String SYSTEM_BUCKET_KEY =
            latin1(
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(SystemBucket.ID.value().getMostSignificantBits())
                            .putLong(SystemBucket.ID.value().getLeastSignificantBits())
                            .array());

    private final LogReader reader;
    private final Map<String, RecordDecoder<?>> decoders = new HashMap<>();
    private boolean found;

    /** Creates a scanner that moves the given reader, and does not close it. */
    public LogChanges(LogReader reader) {
        this.reader = reader;
        for (Topic<?> topic : ExportOrder.topics()) {
            decoders.put(
                    topic.name(),
                    RecordDecoder.strict(topic, () -> reader.partitions(topic.name()).size()));
        }
    }

    /**
     * Returns whether a range has a change, or cannot be read any more. Stops at the first one.
     *
     * @param from the first offsets; 0 for an absent partition
     * @param ends partitions of exported topics, and optionally of the object store's changelog,
     *     where a deleted row of a client's bucket counts, because history expires without a
     *     command
     */
    public boolean between(Map<TopicPartition, Long> from, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> grown = new HashMap<>(ends);
        grown.entrySet()
                .removeIf(end -> end.getValue().equals(from.getOrDefault(end.getKey(), 0L)));
        if (grown.isEmpty()) {
            return false;
        }
        reader.assign(grown.keySet()); // Kafka logs a warning for other partitions.
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (var beginning : reader.beginningOffsets(grown.keySet()).entrySet()) {
            long start = from.getOrDefault(beginning.getKey(), 0L);
            if (start < beginning.getValue() || start > ends.getOrDefault(beginning.getKey(), 0L)) {
                return true;
            }
            starts.put(beginning.getKey(), start);
        }
        found = false;
        reader.seek(starts);
        var _ = reader.readTo(grown, _ -> !found, record -> found = found || isChange(record));
        return found;
    }

    private boolean isChange(ConsumerRecord<byte[], byte[]> record) {
        RecordDecoder<?> decoder = decoders.get(record.topic());
        if (decoder == null) {
            return record.value() == null
                    && record.key() != null
                    && record.key().length > SYSTEM_BUCKET_KEY.length()
                    && !latin1(record.key()).contains(SYSTEM_BUCKET_KEY);
        }
        Decoded<?> decoded = decoder.classify(record);
        return decoded instanceof Decoded.Valid<?> valid
                ? isChange(valid.value())
                : !(decoded instanceof Decoded.Padding);
    }

    static boolean isChange(Object value) {
        return switch (value) {
            case ObjectCommand.IdleTick _,
                    ObjectCommand.ProposeSettings _,
                    StreamEvent.ObjectWatermark _,
                    StreamEvent.DisksDown _ ->
                    false;
            // A rewritten backup file loses the stream that the last step knows it by.
            case ObjectCommand.CommitObject commit
                    when commit.condition() instanceof WriteCondition.IfEtag ->
                    true;
            case ObjectCommand.ForBucket command -> !command.bucket().equals(SystemBucket.ID);
            case ObjectEvent event -> !event.bucket().equals(SystemBucket.ID);
            case StreamEvent.ForStream event -> !SystemBucket.owns(event.stream());
            case PlacementEvent event -> !SystemBucket.owns(event.chunk().stream());
            case ChunkEvent event -> !SystemBucket.owns(event.chunk().stream());
            case ShardEvent event -> !SystemBucket.owns(event.shard().chunk().stream());
            case RepairCommand command -> !SystemBucket.owns(command.shard().chunk().stream());
            case RepairEvent event -> !SystemBucket.owns(event.shard().chunk().stream());
            default -> true;
        };
    }

    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
