package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.testkit.RecordCopy;
import org.junit.jupiter.api.Test;

class CheckpointReportTest {
    @Test
    void aStatusWithoutARecoveryPointSaysSo() {
        CheckpointStatus reported = RecordCopy.with(CheckpointStatus.NONE, "atMs", 1L);
        assertThat(CheckpointReport.text(reported, 1)).contains("recovery point  not confirmed");
    }
}
