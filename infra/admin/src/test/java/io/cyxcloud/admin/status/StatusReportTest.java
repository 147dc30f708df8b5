package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.core.Backlog;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.LogRates;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.admin.status.core.StoredTotals;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusReportTest {
    @Test
    void countsUnlistedDisksAndShowsBacklogsAndARecount() {
        List<DiskStatus> disks =
                IntStream.range(0, 13)
                        .mapToObj(i ->
                                new DiskInfo(
                                        new DiskId("n" + i),
                                        new DiskLocation("dc1", "r1"),
                                        new DiskEndpoint("127.0.0.1", 7_000 + i),
                                        100,
                                        DiskHealth.FAILED))
                        .map(info -> new DiskStatus(info, null, 0, false))
                        .toList();
        ClusterStatus status =
                new ClusterStatus(
                        0,
                        "",
                        ClusterMap.EMPTY,
                        disks,
                        RedundancySummary.of(List.of(), 0, true),
                        null,
                        null,
                        List.of(),
                        0,
                        0,
                        List.of(
                                new Backlog(
                                        Backlog.Kind.REPAIR,
                                        OptionalLong.of(0),
                                        OptionalDouble.empty()),
                                new Backlog(
                                        Backlog.Kind.DRAIN,
                                        OptionalLong.of(2_048),
                                        OptionalDouble.of(-64)),
                                new Backlog(
                                        Backlog.Kind.GARBAGE,
                                        OptionalLong.empty(),
                                        OptionalDouble.empty())),
                        new LogRates(0, 0),
                        CheckpointStatus.NONE,
                        null,
                        List.of(),
                        HealthVerdict.of(List.of(), List.of()),
                        HealthVerdict.HEALTHY,
                        "");
        assertThat(StatusReport.text(status))
                .contains("and 3 more that are not healthy")
                .contains("backlog     drain: 2.0 KiB, 32 s to go", "garbage: unknown")
                .doesNotContain("repair:", "counted 0 s ago");
        assertThat(StatusJson.of(status).at("/redundancy/recounting").asBoolean()).isTrue();
    }

    @Test
    void advisesMorePartitionsUntilTheyGrow() {
        LayoutRow two = LayoutRow.initial(0, 2);
        var copying = new LayoutRow(GrowthPhase.COPYING, 2, 8, 0, Bytes.EMPTY, 0);
        assertThat(partitions(two, 100_000_000, 10_000)).isEmpty();
        assertThat(partitions(two, 100_000_001, 0)).contains("topics grow");
        assertThat(partitions(two, 0, 10_001)).contains("topics grow");
        assertThat(partitions(LayoutRow.initial(0, 64), Long.MAX_VALUE, 0)).isEmpty();
        assertThat(partitions(copying, 100_000_001, 0)).isEqualTo("growing to 8: copying rows");
    }

    private static String partitions(LayoutRow layout, long objectCount, double commandRate) {
        return StatusReport.partitions(
                        new StoredTotals(1, objectCount, 0, layout), new LogRates(commandRate, 0))
                .orElse("");
    }
}
