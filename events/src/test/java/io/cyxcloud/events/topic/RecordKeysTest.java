package io.cyxcloud.events.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordKeysTest {
    @Test
    void aPinnedStreamKeepsItsPartitionUnderEveryCount() {
        StreamId stream = StreamId.pinned(new UUID(SystemBucket.STREAM_PREFIX << 40, 7), 4);
        assertThat(SystemBucket.owns(stream)).isFalse();
        for (int count = 1; count <= 64; count++) {
            assertThat(RecordKeys.partition(RecordKeys.ofStream(stream), count)).isEqualTo(3);
        }
    }

    @Test
    void keysMoveOnlyFromAnAncestor() {
        assertThat(IntStream.range(0, 24).filter(p -> Topics.isAncestor(p, 22, 3)))
                .containsExactly(1, 4, 10);
        assertThat(IntStream.range(0, 8).filter(p -> Topics.isAncestor(1, p, 1)))
                .containsExactly(3, 5, 7);
    }
}
