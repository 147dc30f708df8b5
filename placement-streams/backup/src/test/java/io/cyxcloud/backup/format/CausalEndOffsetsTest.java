package io.cyxcloud.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.topic.Topics;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class CausalEndOffsetsTest {
    private long barrierCount;

    @Test
    void repeatsAReadingThatSpansABarrier() throws InterruptedException {
        var offsets =
                new CausalEndOffsets(
                        (Admin)
                                Proxy.newProxyInstance(
                                        Admin.class.getClassLoader(),
                                        new Class<?>[] {Admin.class},
                                        (_, _, _) -> barrierEnd()));

        long seen = offsets.betweenBarriers(() -> barrierCount < 3 ? barrierCount++ : barrierCount);

        assertThat(seen).isEqualTo(3);
        assertThatThrownBy(() -> offsets.betweenBarriers(() -> barrierCount++))
                .hasMessageContaining("try again");
    }

    private ListOffsetsResult barrierEnd() {
        var end = new ListOffsetsResultInfo(barrierCount, 0, Optional.empty());
        return new ListOffsetsResult(
                Map.of(
                        new TopicPartition(Topics.LOG_INTEGRITY.name(), 0),
                        KafkaFuture.completedFuture(end)));
    }
}
