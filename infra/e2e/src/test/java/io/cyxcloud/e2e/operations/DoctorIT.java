package io.cyxcloud.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.StringWriter;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests {@code cyxcloud doctor}. */
@ExtendWith(SharedCluster.class)
class DoctorIT {
    /** The disk checks are not asserted, because they depend on the test machine. */
    @Test
    void reportsHealthyCluster(TestCluster cluster) {
        // After a start or a pause, the log's replicas take time to be in sync again.
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .untilAsserted(() -> assertHealthy(cluster));
    }

    private static void assertHealthy(TestCluster cluster) {
        StringWriter output = new StringWriter();
        int status = Commands.run(output, "doctor", "--data", cluster.directory().toString());
        assertThat(output.toString())
                .containsPattern("ok +brokers +3 reachable")
                .containsPattern("ok +topics +[0-9]+ exist")
                .containsPattern("ok +durability")
                .containsPattern("ok +clocks")
                .containsPattern("ok +certificates");
        assertThat(status).isEqualTo(output.toString().contains("-> ") ? 1 : 0);
    }
}
