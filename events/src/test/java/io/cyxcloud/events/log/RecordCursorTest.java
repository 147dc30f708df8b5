package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordCursorTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic", 0);

    @ParameterizedTest
    @CsvSource({
        "0, 1000, 5, true", // a command
        "0, 1000, 0, true", // padding that rolls a segment
        "0,    0, 0, false", // a restore's padding, after the broker forgot its deletion
        "7, 1000, 5, false"
    })
    void aPartitionIsCompleteOnlyIfItBeginsWithItsOwnFirstRecord(
            long offset, long timestampMs, int valueBytes, boolean isComplete) {
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
        consumer.updateBeginningOffsets(Map.of(PARTITION, offset));
        consumer.updateEndOffsets(Map.of(PARTITION, offset + 1));
        consumer.schedulePollTask(() ->
                consumer.addRecord(
                        new ConsumerRecord<>(
                                PARTITION.topic(),
                                0,
                                offset,
                                timestampMs,
                                TimestampType.CREATE_TIME,
                                0,
                                valueBytes,
                                new byte[0],
                                new byte[valueBytes],
                                new RecordHeaders(),
                                Optional.empty())));

        try (var cursor = new RecordCursor(new LogReader(consumer), Duration.ofMinutes(1))) {
            assertThat(cursor.areComplete(List.of(PARTITION))).isEqualTo(isComplete);
        }
    }
}
