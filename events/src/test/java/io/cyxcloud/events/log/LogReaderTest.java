package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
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
}
