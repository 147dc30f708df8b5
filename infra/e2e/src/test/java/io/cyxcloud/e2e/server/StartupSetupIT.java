package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.notification.NotificationApi;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.FakeWebhook;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class StartupSetupIT {
    private static final String ONE_PARTITION = "kafka.partitions=1";
    private static final String OVERRIDE = "m1: the stored notification target hook overrides";
    private static final ConditionFactory PATIENTLY =
            Awaitility.await().atMost(Duration.ofMinutes(2));

    @AutoClose private final FakeWebhook stored = new FakeWebhook();
    @AutoClose private final FakeWebhook configured = new FakeWebhook();

    StartupSetupIT() throws IOException {}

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
            Files.writeString(
                    file,
                    """
                    targets: {hook: {address: '%s'}}
                    buckets: {declared: {notifications: [{target: hook, events: ['s3:ObjectCreated:*']}]}}
                    """
                            .formatted(stored.url()));
            assertThat(Commands.output("apply", file.toString(), cluster.option()))
                    .contains("set target hook");
        }

        Files.writeString(file, "buckets: {declared: {lifecycle: [{expireDays: 1}]}}");
        String target = "notifications.targets=hook=" + configured.url();
        try (MachineCluster cluster = MachineCluster.start(data, 4, ONE_PARTITION, init, target);
                TestBucketClient objects = new TestBucketClient(cluster, "declared")) {
            assertThat(Commands.output(1, "status", cluster.option()))
                    .as("the first status")
                    .contains("the setup failed at startup");
            PATIENTLY.untilAsserted(() ->
                    assertThat(Commands.output(1, "status", cluster.option()))
                            .contains(
                                    OVERRIDE,
                                    "Service and all acknowledged writes survive the loss of any 1 disk",
                                    "It is safe to replace one disk now"));
            assertThat(objects.get("kept")).isEqualTo(TestBucketClient.content("kept", 1));
            assertStoredTargetAppliesUntilRemoved(cluster, objects);
        }
    }

    private void assertStoredTargetAppliesUntilRemoved(
            MachineCluster cluster, TestBucketClient objects) throws Exception {
        objects.put("first", 1);
        PATIENTLY.until(() -> stored.bodies().toString().contains("first"));
        assertThat(configured.bodies()).isEmpty();

        try (var admin = AdminService.local(cluster.configuration(PeerRole.OPERATOR).load())) {
            var _ = admin.call(NotificationApi.DELETE, new NotificationApi.NamedTarget("hook"));
        }
        objects.put("second", 1);
        PATIENTLY.until(() -> configured.bodies().toString().contains("second"));
        assertThat(stored.bodies()).noneMatch(body -> body.contains("second"));
        PATIENTLY.until(() -> !Commands.output(1, "status", cluster.option()).contains(OVERRIDE));
    }
}
