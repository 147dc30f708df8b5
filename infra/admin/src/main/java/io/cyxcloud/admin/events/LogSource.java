package io.cyxcloud.admin.events;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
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
    private final EventFilter filter;
    private final LogReader reader;
    private final Map<TopicPartition, Topic<?>> topics = new HashMap<>();
    private final Map<Topic<?>, RecordDecoder<?>> decoders = new HashMap<>();
    private final Map<Long, Map<TopicPartition, Long>> offsets = new HashMap<>();
    private final Map<TopicPartition, Long> ends;

    LogSource(KafkaAccess history, EventFilter filter) {
        this.filter = filter;
        this.reader =
                LogReader.history(
                        history,
                        "a search of events",
                        Map.of(
                                "fetch.max.bytes",
                                4 << 20,
                                "fetch.max.wait.ms",
                                10,
                                "default.api.timeout.ms",
                                15_000));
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
        reader.readTo(
                to,
                record ->
                        event(record)
                                .filter(event -> filter.matches(event.fields()))
                                .ifPresent(sink));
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
