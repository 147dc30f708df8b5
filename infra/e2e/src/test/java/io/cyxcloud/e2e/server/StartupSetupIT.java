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
    @Test
    void aRefusedFileIsAWarningButNoFaultOfTheDisks(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("setup.yaml"), "buckets: {declared: {}}");
        try (MachineCluster cluster =
                        MachineCluster.start(
                                directory.resolve("data"),
                                4,
                                "machine.init=" + file,
                                "kafka.partitions=1");
                TestBucketClient objects = new TestBucketClient(cluster, "declared")) {
            objects.put("kept", 1);
            Files.writeString(file, "buckets: {declared: {lifecycle: [{expireDays: 1}]}}");
            restart(cluster);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(() ->
                            assertThat(Commands.output(1, "status", cluster.option()))
                                    .contains(
                                            "the setup failed at startup",
                                            "Service and all acknowledged writes survive the loss of any 1 disk",
                                            "It is safe to replace one disk now"));
            assertThat(objects.get("kept")).isEqualTo(TestBucketClient.content("kept", 1));
        }
    }

    private static void restart(MachineCluster cluster) throws Exception {
        cluster.close();
        cluster.start();
    }
}
