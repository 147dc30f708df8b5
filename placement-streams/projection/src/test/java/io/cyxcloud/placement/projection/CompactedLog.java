package io.cyxcloud.placement.projection;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.ArchivedRecords;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.testkit.Compactions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The baselines of a log in which each partition has expired up to a random offset. */
final class CompactedLog implements LogArchive {
    private static final Map<Topic<?>, AvroCodec<?>> CODECS = new ConcurrentHashMap<>();

    private final Map<TopicPartition, Baseline> baselines = new HashMap<>();
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> kept = new HashMap<>();

    CompactedLog(List<ConsumerRecord<byte[], byte[]>> log, Random random) {
        for (Topic<?> topic : ProjectedTopics.STATE) {
            for (int partition = 0; partition < RandomLog.PARTITIONS; partition++) {
                var records = records(log, topic, partition);
                int end = random.nextInt(records.size() + 1);
                if (end > 0) {
                    var of = new TopicPartition(topic.name(), partition);
                    // Placements get no releases: this log places a chunk again after its release.
                    List<Object> related =
                            topic.equals(Topics.CHUNK_EVENTS)
                                    ? events(records(log, Topics.PLACEMENTS, partition))
                                    : List.of();
                    baselines.put(of, new Baseline(end, 1));
                    kept.put(
                            of,
                            Compactions.keep(
                                    records.subList(0, end), CompactedLog::event, related));
                }
            }
        }
    }

    Baselines baselines() {
        return new Baselines(this, baselines);
    }

    @Override
    public Optional<Segment> find(Query query) {
        var partition = new TopicPartition(query.topic().name(), query.partition());
        try (var file = new ContainerFile<>(RECORDS)) {
            for (var record : kept.getOrDefault(partition, List.of())) {
                file.add(
                        new LoggedRecord(
                                query.topic().baseName(),
                                record.partition(),
                                record.offset(),
                                record.timestamp(),
                                Bytes.copyOf(record.key()),
                                Bytes.copyOf(record.value()),
                                List.of(ArchivedRecords.OMITTED_MARKER)));
            }
            return Optional.of(new Segment(0, query.baselineEnd(), Bytes.copyOf(file.finish())));
        }
    }

    @Override
    public Optional<Baseline> baseline(Topic<?> topic, int partition) {
        return Optional.ofNullable(baselines.get(new TopicPartition(topic.name(), partition)));
    }

    private static List<ConsumerRecord<byte[], byte[]>> records(
            List<ConsumerRecord<byte[], byte[]>> log, Topic<?> topic, int partition) {
        return log.stream()
                .filter(record -> record.topic().equals(topic.name()))
                .filter(record -> record.partition() == partition)
                .toList();
    }

    private static List<Object> events(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream().map(CompactedLog::event).toList();
    }

    private static Object event(ConsumerRecord<byte[], byte[]> record) {
        Topic<?> topic = ArchivedTopics.find(record.topic()).orElseThrow();
        return CODECS.computeIfAbsent(topic, _ -> AvroCodec.strict(topic.valueType()))
                .decode(record.value());
    }
}
