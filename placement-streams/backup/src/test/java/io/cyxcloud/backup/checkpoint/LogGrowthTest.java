package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LogGrowthTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic", 0);

    @Test
    void aNewLeaderCheckpointsAnOversizedLogButReportsOnlyItsGrowth() {
        LogGrowth growth = new LogGrowth(100);
        growth.onSizes(Map.of(PARTITION, 500L));
        growth.onSizes(Map.of(PARTITION, 510L));
        assertThat(growth.presumedBytes()).isEqualTo(510);
        assertThat(growth.seenBytes()).isEqualTo(10);

        growth.onSizes(Map.of(PARTITION, 540L));
        growth.onCheckpoint(10);
        growth.onSizes(Map.of(PARTITION, 50L));
        assertThat(growth.presumedBytes()).isEqualTo(growth.seenBytes()).isEqualTo(30);
    }
}
