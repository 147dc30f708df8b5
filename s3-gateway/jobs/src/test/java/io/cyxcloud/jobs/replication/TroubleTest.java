package io.cyxcloud.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TroubleTest {
    private static final long LATE_MS = 2 + Trouble.FAILING_MS_MAX;

    @Test
    void onlyALastingFailureOfARunningJobIsAnAlert() {
        Trouble failing = Trouble.NONE.next(true, 0, 1).next(true, 0, LATE_MS);
        assertThat(Trouble.alerts(job(failing), LATE_MS - 1)).isEmpty();
        assertThat(Trouble.alerts(job(failing), LATE_MS))
                .extracting(Alert::kind)
                .containsExactly(AlertKind.REPLICATION_FAILING);
        assertThat(Trouble.alerts(job(failing).withState(JobState.PAUSED), LATE_MS)).isEmpty();
        assertThat(Trouble.alerts(job(failing.next(false, 0, LATE_MS)), LATE_MS)).isEmpty();
    }

    @Test
    void exceptionsAreAnAlertAtOnce() {
        assertThat(Trouble.alerts(job(Trouble.NONE.next(false, 1_200, 1)), 1))
                .containsExactly(
                        new Alert(
                                AlertKind.REPLICATION_EXCEPTIONS,
                                false,
                                "the replication of b has 1,200 exceptions; see 'cyxcloud job replication'"));
    }

    private static JobRow job(Trouble trouble) {
        var scan = new ReplicationTarget.Scan("", Scope.EXISTING, "", 0, true, "", trouble);
        JobKind kind = JobKind.REPLICATION;
        BucketId bucket = new BucketId(UUID.randomUUID());
        return JobRow.of(new JobSpec(kind.id("b"), kind, "b", bucket, "", "", "", 0, "{}", false))
                .withProgress(JobProgress.startingAt(Json.text(scan)));
    }
}
