package io.cyxcloud.placement.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class OffsetCommitsTest {
    private final OffsetCommits commits = new OffsetCommits("heartbeats");

    @Test
    void defersHeartbeatsUpToTheLimit() {
        long limitNs = OffsetCommits.DEFERRAL_MAX.toNanos();
        assertThat(commit(4, 0, 0)).isTrue();
        long end = 4L + OffsetCommits.DEFERRED_COUNT;
        assertThat(commit(end, 0, limitNs - 1)).isFalse();
        assertThat(commit(end, 0, limitNs)).isTrue();
        assertThat(commit(end + 4, 0, 3 * limitNs)).as("a small cluster").isFalse();
        assertThat(commit(end, 0, 5 * limitNs)).as("only a punctuation").isFalse();
    }

    @Test
    void commitsOtherInputsAndRewindsAtOnce() {
        assertThat(commit(4, 0, 0)).isTrue();
        assertThat(commit(8, 1, 0)).isTrue();
        assertThat(commit(2, 1, 0)).isTrue();
    }

    @Test
    void commitsOffsetsTogetherWithRecords() {
        assertThat(commit(4, 0, 0)).isTrue();
        commits.onBegin();
        commits.onSend();
        assertThat(commits.include(offsets(8, 0), 0)).isTrue();
    }

    @Test
    void repeatsOffsetsOfAnAbortedTransaction() {
        assertThat(commit(4, 0, 0)).isTrue();
        commits.onBegin();
        assertThat(commits.include(offsets(4, 1), 0)).isTrue();
        assertThat(commit(4, 1, 0)).isTrue();
    }

    private boolean commit(long heartbeats, long commands, long nowNs) {
        commits.onBegin();
        boolean included = commits.include(offsets(heartbeats, commands), nowNs);
        commits.onCommitted();
        return included;
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(long heartbeats, long commands) {
        return Map.of(
                new TopicPartition("heartbeats", 0), new OffsetAndMetadata(heartbeats),
                new TopicPartition("commands", 0), new OffsetAndMetadata(commands));
    }
}
