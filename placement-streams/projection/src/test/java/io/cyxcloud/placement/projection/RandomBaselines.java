package io.cyxcloud.placement.projection;

import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.ArchivedRecords;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Baselines that end at random offsets, and include a random number of later records. */
final class RandomBaselines implements LogArchive {
    private final Map<TopicPartition, Baseline> baselines = new HashMap<>();
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> kept = new HashMap<>();

    RandomBaselines(List<ConsumerRecord<byte[], byte[]>> log, Random random) {
        for (Topic<?> topic : ProjectedTopics.STATE) {
            for (int partition = 0; partition < RandomLog.PARTITIONS; partition++) {
                var records = records(log, topic, partition);
                int end = random.nextInt(records.size() + 1);
                if (end > 0) {
                    var of = new TopicPartition(topic.name(), partition);
                    baselines.put(of, new Baseline(end, 1));
                    kept.put(of, records.subList(0, random.nextInt(end, records.size() + 1)));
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
                                Math.min(record.offset(), query.baselineEnd() - 1),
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
}
