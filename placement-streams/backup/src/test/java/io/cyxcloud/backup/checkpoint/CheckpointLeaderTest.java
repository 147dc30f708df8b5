package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.testkit.RecordCopy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CheckpointLeaderTest {
    @Test
    void aRestartDoesNotPutOffTheFirstRecoveryPoint() {
        Duration every = Duration.ofHours(1);
        CheckpointStatus reported = RecordCopy.with(CheckpointStatus.NONE, "atMs", 1L);
        assertThat(CheckpointLeader.firstDelay(0, CheckpointStatus.NONE, every)).isEqualTo(every);
        assertThat(CheckpointLeader.firstDelay(0, reported, every)).hasSeconds(5);
    }
}
