package io.cyxcloud.placement.integrity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.RecordAnchor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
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

    @Test
    void acceptsEventsAndAnchorsWhoseCommandsAreTruncated() {
        try (var audit = audit(all(), 0, 290)) {
            assertThat(audit.checkEvents(EVENTS, LAST_COMMAND)).isEmpty();
            assertThat(audit.checkAnchor(COMMANDS, new RecordAnchor(289, 1))).isEmpty();
            assertThat(audit.checkAnchor(COMMANDS, new RecordAnchor(290, 1))).isPresent();
            audit.findOrphans(EVENTS, event -> fail("orphan at " + event.offset()));
        }
    }

    @Test
    void acceptsTruncatedEvents() {
        for (long start : List.of(250L, LAST_COMMAND + 1)) {
            try (var audit = audit(all(), start, 0)) {
                assertThat(audit.checkEvents(EVENTS, 200)).isEmpty();
            }
        }
    }

    @Test
    void reportsLostTailOfTruncatedEvents() {
        try (var audit = audit(LongStream.range(0, LAST_COMMAND), 280, 280)) {
            assertThat(audit.checkEvents(EVENTS, LAST_COMMAND)).isPresent();
        }
    }

    private static Optional<String> check(LongStream commandOfEachEvent) {
        try (var audit = audit(commandOfEachEvent, 0, 0)) {
            return audit.checkEvents(EVENTS, LAST_COMMAND);
        }
    }

    private static LongStream all() {
        return LongStream.rangeClosed(0, LAST_COMMAND);
    }

    private static EventAudit audit(LongStream events, long eventsStart, long commandsStart) {
        return new EventAudit(
                cursor(EVENTS, events.toArray(), eventsStart),
                cursor(COMMANDS, all().toArray(), commandsStart));
    }

    /**
     * Returns a cursor over a partition with one record per element of {@code sources}, each naming
     * that command offset. The records before {@code start} are truncated.
     */
    private static RecordCursor cursor(TopicPartition partition, long[] sources, long start) {
        var consumer =
                new MockConsumer<byte[], byte[]>("none") {
                    @Override
                    public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
                        int offset = Math.toIntExact(position(partition));
                        if (offset < start) {
                            throw new OffsetOutOfRangeException(Map.of(partition, (long) offset));
                        }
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
        consumer.updateBeginningOffsets(Map.of(partition, start));
        consumer.updateEndOffsets(Map.of(partition, (long) sources.length));
        return new RecordCursor(new LogReader(consumer), Duration.ofSeconds(10));
    }
}
