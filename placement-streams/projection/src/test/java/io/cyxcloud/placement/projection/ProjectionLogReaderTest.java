package io.cyxcloud.placement.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.projection.ProjectionPositions.OffsetAdvance;
import java.util.Map;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The log loses a tail that the projection has read. {@link Projection} stops after a {@link
 * ProjectionException}, and seeks again after a {@link KafkaException}.
 */
class ProjectionLogReaderTest {
    private static final TopicPartition SYNCED = new TopicPartition(Topics.OBJECT_EVENTS.name(), 0);
    private static final TopicPartition UNSYNCED = new TopicPartition(Topics.HEARTBEATS.name(), 0);
    private static final long READ = 10;
    private static final long LEFT = 7;

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
    private final ProjectionLogReader log =
            new ProjectionLogReader(KafkaAccess.of("unused:1"), new LogReader(consumer));

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void doesNotResumeBeyondTheEndOfASyncedTopic() {
        assertThatThrownBy(() -> resume(SYNCED, LEFT))
                .isInstanceOf(ProjectionException.class)
                .hasMessageContainingAll("needs offset 10", "ends before", "projection --reset");
    }

    @Test
    void stopsWhenASyncedTopicLosesItsTail() {
        resume(SYNCED, READ);
        loseTail(SYNCED);
        assertThatThrownBy(log::read)
                .isInstanceOf(ProjectionException.class)
                .hasMessageContainingAll("needs offset 10", "no longer", "projection --reset");
    }

    @Test
    void continuesFromTheNewEndOfAnUnsyncedTopic() {
        resume(UNSYNCED, READ);
        loseTail(UNSYNCED);
        assertThatThrownBy(log::read).isInstanceOf(KafkaException.class);

        resume(UNSYNCED, LEFT);
        assertThat(log.read().steps())
                .isEqualTo(Map.of(UNSYNCED, new OffsetAdvance(READ, LEFT, 0)));
        assertThat(log.lag()).isZero();
    }

    private void resume(TopicPartition partition, long endOffset) {
        consumer.updateEndOffsets(Map.of(partition, endOffset));
        log.seek(Map.of(partition, READ), 0);
    }

    private void loseTail(TopicPartition partition) {
        consumer.setPollException(
                new LogTruncationException(
                        "truncated",
                        Map.of(partition, READ),
                        Map.of(partition, new OffsetAndMetadata(LEFT))));
    }
}
