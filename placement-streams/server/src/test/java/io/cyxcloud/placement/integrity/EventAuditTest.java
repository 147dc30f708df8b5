package io.cyxcloud.placement.integrity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The audit reads aborted events too, so it must not rely on their order. */
final class EventAuditTest {
    private static final TopicPartition EVENTS = new TopicPartition(Topics.OBJECT_EVENTS.name(), 0);
    private static final TopicPartition COMMANDS =
            new TopicPartition(Topics.OBJECT_COMMANDS.name(), 0);
    private static final long LAST_COMMAND = 299;

    @Test
    void ignoresLateEventsOfFencedInstance() {
        LongStream committed = LongStream.rangeClosed(0, LAST_COMMAND);

        assertThat(check(LongStream.concat(committed, LongStream.range(100, 200)))).isEmpty();
    }

    @Test
    void reportsMissingEventsOfLastCommand() {
        assertThat(check(LongStream.range(0, LAST_COMMAND)).orElseThrow())
                .contains("lacks the events of the command at offset 299");
    }

    private static Optional<String> check(LongStream commandOfEachEvent) {
        try (var audit =
                new EventAudit(
                        cursor(EVENTS, commandOfEachEvent.toArray()),
                        cursor(COMMANDS, LongStream.rangeClosed(0, LAST_COMMAND).toArray()))) {
            return audit.checkEvents(EVENTS, LAST_COMMAND);
        }
    }

    /**
     * Returns a cursor over a partition with one record per element of {@code sources}, each naming
     * that command offset.
     */
    private static RecordCursor cursor(TopicPartition partition, long[] sources) {
        var consumer =
                new MockConsumer<byte[], byte[]>("none") {
                    @Override
                    public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
                        int offset = Math.toIntExact(position(partition));
                        seek(partition, offset + 1L);
                        var record =
                                new ConsumerRecord<>(
                                        partition.topic(), 0, offset, new byte[0], new byte[0]);
                        String id = COMMANDS.topic() + "/0/" + sources[offset] + "/0";
                        record.headers().add("cyx-event-id", id.getBytes(UTF_8));
                        RecordMarker.add(record.headers(), record.topic(), record.value());
                        return new ConsumerRecords<>(Map.of(partition, List.of(record)), Map.of());
                    }
                };
        consumer.updateEndOffsets(Map.of(partition, (long) sources.length));
        return new RecordCursor(new LogReader(consumer), Duration.ofSeconds(10));
    }
}
