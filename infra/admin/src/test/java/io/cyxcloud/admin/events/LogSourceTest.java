package io.cyxcloud.admin.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches one partition of events that two object partitions share. */
class LogSourceTest {
    private static final BucketId BUCKET = new BucketId(new UUID(1, 2));
    private static final TopicPartition EVENTS = new TopicPartition(Topics.OBJECT_EVENTS.name(), 0);

    private final List<ConsumerRecord<byte[], byte[]>> log = new ArrayList<>();
    private long lastOffset;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsTheEventsOfALaggingPartitionAndReadsNoFurther(boolean oldestFirst) {
        append(0, 10, 20, 40, 50);
        append(1, 5, 15, 25, 35, 45, 55);
        var filter = new EventFilter(Set.of(Topics.OBJECT_EVENTS.baseName()), Set.of());
        try (var source = new LogSource(new LogReader(new Broker()), filter)) {
            List<String> lines = EventSearch.page(source, 10, 30L, oldestFirst, null).events();
            assertThat(oldestFirst ? lines : lines.reversed())
                    .map(line -> line.replaceAll(".*<(.*)>.*", "$1"))
                    .containsExactly("10", "15", "20", "25");
        }
        assertThat(lastOffset).isEqualTo(7);
    }

    private void append(int partition, long... timesMs) {
        String key = "k";
        while (RecordKeys.partition(RecordKeys.ofObject(BUCKET, key), 2) != partition) {
            key += "k";
        }
        for (long atMs : timesMs) {
            var event =
                    new ObjectEvent.KeyClaimed(
                            BUCKET, key, "<" + atMs + ">", RequestOrigin.UNKNOWN);
            byte[] value = AvroCodec.strict(ObjectEvent.class).encode(event);
            log.add(
                    new ConsumerRecord<>(
                            EVENTS.topic(),
                            0,
                            log.size(),
                            atMs,
                            TimestampType.CREATE_TIME,
                            0,
                            0,
                            RecordKeys.ofObject(BUCKET, key),
                            value,
                            RecordMarker.of(EVENTS.topic(), value),
                            Optional.empty()));
        }
    }

    private final class Broker extends MockConsumer<byte[], byte[]> {
        Broker() {
            super("none");
            updateEndOffsets(Map.of(EVENTS, (long) log.size()));
        }

        @Override
        public synchronized List<PartitionInfo> partitionsFor(String topic) {
            return IntStream.range(0, topic.equals(EVENTS.topic()) ? 1 : 2)
                    .mapToObj(p -> new PartitionInfo(topic, p, null, null, null))
                    .toList();
        }

        @Override
        public synchronized Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
                Map<TopicPartition, Long> times) {
            long offset =
                    log.stream()
                            .takeWhile(one -> one.timestamp() < times.getOrDefault(EVENTS, 0L))
                            .count();
            return Map.of(EVENTS, new OffsetAndTimestamp(offset, 0));
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            lastOffset = position(EVENTS);
            addRecord(log.get((int) lastOffset));
            return super.poll(timeout);
        }
    }
}
