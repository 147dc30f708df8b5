package io.cyxcloud.admin.events;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The topics of a filter, in Kafka and in the archive. Not thread-safe. */
final class LogSource implements EventSearch.Source, AutoCloseable {
    /** Several seconds of reading. */
    private static final long LATE_OFFSETS_MAX = 2_000_000;

    private final EventFilter filter;
    private final LogReader reader;
    private final Map<TopicPartition, Topic<?>> topics = new HashMap<>();
    private final Map<Topic<?>, RecordDecoder<?>> decoders = new HashMap<>();
    private final Map<Long, Map<TopicPartition, Long>> offsets = new HashMap<>();
    private final Map<TopicPartition, Long> ends;

    LogSource(KafkaAccess history, EventFilter filter) {
        this(
                LogReader.history(
                        history,
                        "a search of events",
                        Map.of(
                                "fetch.max.bytes",
                                4 << 20,
                                "fetch.max.wait.ms",
                                10,
                                "default.api.timeout.ms",
                                15_000)),
                filter);
    }

    /** Takes ownership of the reader. */
    LogSource(LogReader reader, EventFilter filter) {
        this.filter = filter;
        this.reader = reader;
        try {
            for (Topic<?> topic : Topics.ALL) {
                if (filter.includesTopic(topic.baseName())) {
                    List<TopicPartition> partitions = reader.partitions(topic.name());
                    partitions.forEach(partition -> topics.put(partition, topic));
                    decoders.put(topic, RecordDecoder.lenient(topic, partitions::size));
                }
            }
            this.ends = reader.endOffsets(topics.keySet());
        } catch (RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    private Map<TopicPartition, Long> offsetsAt(long timeMs) {
        return offsets.computeIfAbsent(
                timeMs,
                _ -> {
                    Map<TopicPartition, Long> times = new HashMap<>(ends);
                    times.replaceAll((_, _) -> timeMs);
                    Map<TopicPartition, Long> found = new HashMap<>(ends);
                    reader.offsetsForTimes(times)
                            .forEach((partition, first) ->
                                    found.merge(partition, first.offset(), Math::min));
                    return found;
                });
    }

    @Override
    public long offsetSum(long timeMs) {
        return offsetsAt(timeMs).values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void read(long fromMs, long toMs, Consumer<PublicEvent> sink) {
        Map<TopicPartition, Long> from = new HashMap<>(offsetsAt(fromMs));
        Map<TopicPartition, Long> to = new HashMap<>(offsetsAt(toMs));
        from.entrySet().removeIf(start -> start.getValue() >= to.getOrDefault(start.getKey(), 0L));
        to.keySet().retainAll(from.keySet());
        reader.seek(from);
        reader.readTo(to, record -> deliver(record, sink));
    }

    @Override
    public void readLate(long toMs, Consumer<PublicEvent> sink) {
        topics.forEach((partition, topic) -> {
            if (topic.equals(Topics.OBJECT_EVENTS) || topic.equals(Topics.NOTIFICATIONS)) {
                readLate(partition, toMs, sink);
            }
        });
    }

    /**
     * After a growth, several object partitions write to one of events, and any of them may lag.
     * The events of each one's keys are in time order, also from before the growth. So this reads
     * on until each has reached the time.
     */
    private void readLate(TopicPartition partition, long toMs, Consumer<PublicEvent> sink) {
        int count = reader.partitions(Topics.OBJECT_COMMANDS.name()).size();
        int initialCount = reader.partitions(partition.topic()).size();
        if (count <= initialCount) {
            return;
        }
        BitSet lagging = new BitSet();
        for (int p = partition.partition(); p < count; p += initialCount) {
            lagging.set(p);
        }
        long from = offsetsAt(toMs).getOrDefault(partition, 0L);
        long end = ends.getOrDefault(partition, 0L);
        reader.seek(Map.of(partition, from));
        var _ =
                reader.readTo(
                        Map.of(partition, Math.min(end, from + LATE_OFFSETS_MAX)),
                        _ -> !lagging.isEmpty(),
                        record -> {
                            if (lagging.isEmpty() || record.key() == null) {
                                return;
                            }
                            int owner = RecordKeys.partition(record.key(), count);
                            if (record.timestamp() < toMs) {
                                deliver(record, sink);
                            } else if (lagging.get(owner) && hasObjectKey(record)) {
                                lagging.clear(owner);
                            }
                        });
        if (!lagging.isEmpty() && end - from > LATE_OFFSETS_MAX) {
            throw AdminException.invalid(
                    "too many events are out of order at the end of the time range; choose a later end");
        }
    }

    /** The key of a command for a whole bucket does not tell its partition. */
    private boolean hasObjectKey(ConsumerRecord<byte[], byte[]> record) {
        return record.topic().equals(Topics.NOTIFICATIONS.name())
                || (Objects.requireNonNull(decoders.get(Topics.OBJECT_EVENTS)).classify(record)
                                instanceof Decoded.Valid<?> valid
                        && valid.value() instanceof ObjectEvent.OfKey event
                        && Arrays.equals(
                                record.key(), RecordKeys.ofObject(event.bucket(), event.key())));
    }

    private void deliver(ConsumerRecord<byte[], byte[]> record, Consumer<PublicEvent> sink) {
        event(record).filter(filter::selects).ifPresent(sink);
    }

    private Optional<PublicEvent> event(ConsumerRecord<byte[], byte[]> record) {
        Topic<?> topic =
                Objects.requireNonNull(
                        topics.get(new TopicPartition(record.topic(), record.partition())));
        LogPosition position = new LogPosition(record.partition(), record.offset());
        return switch (Objects.requireNonNull(decoders.get(topic)).classify(record)) {
            case Decoded.Valid<?> valid ->
                    PublicEvent.of(
                            topic,
                            position,
                            record.timestamp(),
                            valid::value,
                            Redactor.isRedacted(record.headers()));
            case Decoded.Newer<?> newer ->
                    Optional.of(
                            new PublicEvent(
                                    topic,
                                    position,
                                    record.timestamp(),
                                    new PublicEvent.Unreadable(newer.reason()),
                                    false));
            case Decoded.Foreign<?> _, Decoded.Padding<?> _ -> Optional.empty();
        };
    }

    @Override
    public void close() {
        reader.close();
    }
}
