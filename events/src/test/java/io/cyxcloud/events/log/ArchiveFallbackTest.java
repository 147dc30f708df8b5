package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.topic.Topics;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ArchiveFallbackTest {
    /** Kafka reports a failed fetch even if its partition has been paused since. */
    @Test
    void doesNotReadAPausedPartition() {
        TopicPartition partition = new TopicPartition(Topics.NOTIFICATIONS.name(), 0);
        var failure = new OffsetOutOfRangeException(Map.of(partition, 3L));
        try (var consumer = new MockConsumer<byte[], byte[]>(ArchiveFallback.NONE)) {
            consumer.assign(List.of(partition));
            consumer.updateBeginningOffsets(Map.of(partition, 10L));
            consumer.seek(partition, 3);
            var fallback = new ArchiveFallback(consumer, null, "test", ArchiveFallback.NONE);
            fallback.requireComplete(_ -> true);

            consumer.pause(List.of(partition));
            assertThat(fallback.recover(failure).isEmpty()).isTrue();
            assertThat(consumer.position(partition)).isEqualTo(3);

            consumer.resume(List.of(partition));
            assertThatThrownBy(() -> fallback.recover(failure)).isInstanceOf(LogGapException.class);
        }
    }
}
