package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class LogReaderTest {
    @Test
    void followsANewPartitionFromItsBeginning() {
        String topic = Topics.PLACEMENTS.name();
        var consumer = new MockConsumer<byte[], byte[]>("none");
        var first = new ConsumerRecord<>(topic, 1, 0, new byte[0], new byte[0]);
        List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
        try (LogReader reader = new LogReader(consumer)) {
            reader.seek(Map.of(new TopicPartition(topic, 0), 7L));
            consumer.schedulePollTask(() ->
                    consumer.updatePartitions(
                            topic, List.of(new PartitionInfo(topic, 1, null, null, null))));
            consumer.schedulePollTask(() -> consumer.addRecord(first));
            consumer.schedulePollTask(reader::stop);
            reader.follow(read::add);
            assertThat(reader.position(new TopicPartition(topic, 0))).isEqualTo(7);
        }
        assertThat(read).containsExactly(first);
    }

    @Test
    void catchingUpFailsAfterAMinuteWithoutProgressAndCanContinue() {
        var partition = new TopicPartition("t", 0);
        var consumer = new MockConsumer<byte[], byte[]>("none");
        consumer.updateEndOffsets(Map.of(partition, 2L));
        var seconds = new AtomicLong();
        for (int i = 0; i < 200; i++) {
            consumer.schedulePollTask(() -> {
                long now = seconds.incrementAndGet();
                if (now == 50 || now == 150) {
                    consumer.addRecord(
                            new ConsumerRecord<>("t", 0, now / 100, new byte[0], new byte[0]));
                }
            });
        }
        List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
        try (var reader = new LogReader(consumer, null, () -> seconds.get() * 1_000_000_000)) {
            reader.seek(Map.of(partition, 0L));
            // A role repeats its start only after this type.
            assertThatThrownBy(() -> reader.catchUp(read::add))
                    .isInstanceOf(TimeoutException.class);
            assertThat(seconds).hasValue(111);
            reader.catchUp(read::add);
        }
        assertThat(read).hasSize(2);
    }
}
