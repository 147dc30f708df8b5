package io.cyxcloud.server.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.value.RecordCopy;
import io.cyxcloud.server.status.CheckpointReport;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CheckpointLeaderTest {
    @Test
    void aRestartDoesNotPutOffTheFirstRecoveryPoint() {
        Duration every = Duration.ofHours(1);
        CheckpointStatus reported = RecordCopy.with(CheckpointStatus.NONE, "atMs", 1L);
        assertThat(CheckpointLeader.firstDelay(0, CheckpointStatus.NONE, every)).isEqualTo(every);
        assertThat(CheckpointLeader.firstDelay(0, reported, every)).hasSeconds(5);
        assertThat(CheckpointReport.text(reported, 1)).contains("recovery point  not confirmed");
    }
}
