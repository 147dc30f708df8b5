package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class StartupSetupIT {
    private static final String ONE_PARTITION = "kafka.partitions=1";

    @Test
    void whatASetupCannotChangeIsAWarningButNoFaultOfTheDisks(@TempDir Path directory)
            throws Exception {
        Path data = directory.resolve("data");
        Path file = Files.writeString(directory.resolve("setup.yaml"), "buckets: {declared: {}}");
        String init = "machine.init=" + file;
        try (MachineCluster cluster =
                        MachineCluster.start(
                                data, 4, ONE_PARTITION, init, "console.host=127.0.0.5");
                TestBucketClient objects = new TestBucketClient(cluster, "declared")) {
            objects.put("kept", 1);
            Files.writeString(file, "targets: {hook: {address: 'http://127.0.0.1:9/stored'}}");
            assertThat(Commands.output("apply", file.toString(), cluster.option()))
                    .contains("set target hook");
        }

        Files.writeString(file, "buckets: {declared: {lifecycle: [{expireDays: 1}]}}");
        try (MachineCluster cluster =
                        MachineCluster.start(
                                data,
                                4,
                                ONE_PARTITION,
                                init,
                                "notifications.targets=hook=http://127.0.0.1:9/configured");
                TestBucketClient objects = new TestBucketClient(cluster, "declared")) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(() ->
                            assertThat(Commands.output(1, "status", cluster.option()))
                                    .contains(
                                            "the setup failed at startup",
                                            "hide the stored notification target hook",
                                            "Service and all acknowledged writes survive the loss of any 1 disk",
                                            "It is safe to replace one disk now"));
            assertThat(objects.get("kept")).isEqualTo(TestBucketClient.content("kept", 1));
        }
    }
}
