package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DiskRoutesTest {
    private static final long MIB = 1 << 20;

    private static DiskInfo disk(String id, DiskHealth health, @Nullable AdminState order) {
        return new DiskInfo(
                new DiskId(id),
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("10.0.0.1", 7101),
                5L << 30,
                health,
                order);
    }

    private static ReportDrainProgress count(int partition, long shards) {
        return new ReportDrainProgress(new DiskId("n1"), partition, 7, shards, shards * MIB, 0);
    }

    @Test
    void listsMembersButNotRemovedDisks() {
        ClusterMap map =
                new ClusterMap(
                        9,
                        List.of(
                                disk("n1", DiskHealth.HEALTHY, null),
                                disk(
                                        "n2",
                                        DiskHealth.MAINTENANCE,
                                        new AdminState(
                                                AdminStateKind.MAINTENANCE,
                                                8,
                                                1,
                                                1_700_000_000_123L)),
                                disk(
                                        "n3",
                                        DiskHealth.OFFLINE,
                                        new AdminState(AdminStateKind.REMOVED, 9, 1, 0))));
        List<String> lines = DiskReport.table(DiskReport.members(map)).lines().toList();
        assertThat(lines).hasSize(3);
        assertThat(lines.get(1)).matches("n1 +healthy +dc1/r1 +10.0.0.1:7101 +5.0 GiB");
        assertThat(lines.get(2)).contains("maintenance until 2023-11-14T22:13:20Z");
        assertThat(EventJson.lines(DiskReport.members(map)).lines())
                .hasSize(2)
                .last()
                .asString()
                .contains("\"health\":\"MAINTENANCE\"", "\"untilMs\":1700000000123");
    }

    @Test
    void drainProgressSumsAllPartitions() {
        DrainProgress progress = new DrainProgress(2);
        progress.update(count(0, 30), 1_000);
        assertThat(progress.line()).isEqualTo("counting shards (1 of 2 partitions)");
        progress.update(count(1, 70), 2_000);
        assertThat(progress.line())
                .isEqualTo("100 shards, 100.0 MiB left, 0.0 MiB/s, time unknown");
        progress.update(count(1, 50), 12_000);
        assertThat(progress.bytesPerSecond()).isEqualTo(2 * MIB);
        assertThat(progress.line()).isEqualTo("80 shards, 80.0 MiB left, 2.0 MiB/s, 40 s to go");
        progress.update(count(0, 0), 13_000);
        progress.update(count(1, 0), 14_000);
        assertThat(progress.line()).isEqualTo("all shards are copied; going offline");
    }

    @Test
    void maintenanceWindowIsBounded() {
        assertThat(DiskRoutes.maintenanceMs("30m")).isEqualTo(1_800_000);
        assertThatThrownBy(() -> DiskRoutes.maintenanceMs("8d"))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("7d");
        assertThatThrownBy(() -> DiskRoutes.maintenanceMs("soon"))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("30m, 8h");
        assertThatThrownBy(() -> new DiskId("N 1")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aCommandThatFollowsADrainWaitsForUnreachableBrokers() throws Exception {
        var kafka = new KafkaAccess("127.0.0.1:1", Map.of("default.api.timeout.ms", "1"));
        try (var log = new ClusterLog(kafka)) {
            assertThat(new OutageWait(_ -> {}).attempt(log::map)).isEmpty();
        }
    }
}
