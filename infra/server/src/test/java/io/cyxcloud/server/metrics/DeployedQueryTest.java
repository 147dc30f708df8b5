package io.cyxcloud.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.ClusterMeters;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.LogRates;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.query.QueryListener;
import io.cyxcloud.runtime.metrics.DeployedQuery;
import io.cyxcloud.runtime.metrics.Exposition;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.ProcessMonitor;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.node.ShardOperation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that dashboards and alerts use existing label values. {@code MetricsIT} checks that a real
 * cluster exports the metrics.
 */
class DeployedQueryTest {
    @Test
    void queriesSelectOnlyExistingLabelValues() throws IOException {
        Exposition exposition = allPossibleSeries();
        assertThat(DeployedQuery.all())
                .hasSizeGreaterThan(50)
                .flatExtracting(query -> query.unknownValues(exposition))
                .isEmpty();
    }

    @Test
    void reportsUnknownMetricsAndLabels() {
        Exposition exposition = Exposition.parse("cyxcloud_x_total{kind=\"a\"} 1.0\n");
        DeployedQuery query =
                new DeployedQuery(
                        "panel",
                        "sum by (sort) (rate(cyxcloud_x_total{kind=\"b\",sort=\"c\"}[5m])) /"
                                + " cyxcloud_y",
                        "{{size}}");
        assertThat(query.unknownNames(exposition))
                .containsExactly(
                        "panel: cyxcloud_x_total has no sort",
                        "panel: there is no cyxcloud_y",
                        "panel: nothing has the label sort",
                        "panel: the text shows size");
        assertThat(query.unknownValues(exposition))
                .containsExactly("panel: no kind is b", "panel: no sort is c");
    }

    @Test
    @Tag("faults") // needs the Debian package prometheus
    void promtoolAcceptsRules() throws Exception {
        Process check =
                new ProcessBuilder(
                                "promtool",
                                "check",
                                "config",
                                DeployedQuery.DIRECTORY
                                        .resolve("prometheus/prometheus.yml")
                                        .toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(check.exitValue()).as(output).isZero();
    }

    private static Exposition allPossibleSeries() {
        try (ProcessMonitor monitor = ProcessMonitor.withoutServer()) {
            monitor.meters().watchProcess();
            MeterGroup group = monitor.meters().group();
            LatencyWindow logWrites = new LatencyWindow();
            GatewayMeters gateway = new GatewayMeters(group, logWrites, 0);
            for (Operation operation : Operation.values()) {
                gateway.onCompleted(request(operation.text(), 200, "", false));
            }
            for (S3Error error : S3Error.values()) {
                gateway.onCompleted(request("", error.status(), error.code(), false));
            }
            gateway.onCompleted(request("", 200, "", true));
            assertThat(logWrites.take().count()).as("a PUT and a DELETE").isEqualTo(2);
            DiskMeters disk = new DiskMeters(group, new DiskId("n1"));
            for (ShardOperation operation : ShardOperation.values()) {
                disk.onCompleted(operation, null, 0, 1);
            }
            PlacementMeters placement = new PlacementMeters(group);
            for (QueryListener.Outcome outcome : QueryListener.Outcome.values()) {
                placement.onQueryCompleted(FindOwners.class, outcome, 1);
            }
            var _ = new RepairMeters(group);
            CheckpointMeters.watch(group, () -> Optional.of(CheckpointStatus.NONE));
            ClusterMeters cluster = new ClusterMeters(group);
            cluster.update(chunksOfEveryKind(true));
            String recounting = monitor.meters().scrape();
            cluster.update(chunksOfEveryKind(false));
            return Exposition.parse(recounting + monitor.meters().scrape());
        }
    }

    private static AccessRecord request(
            String operation, int status, String errorCode, boolean cutOff) {
        return new AccessRecord(
                "", 0, 1, "", operation, "", "", "", status, errorCode, cutOff, 0, 0, "", "", "",
                false, "", 4, "", "");
    }

    private static ClusterStatus chunksOfEveryKind(boolean isRecounting) {
        return new ClusterStatus(
                0,
                "",
                ClusterMap.EMPTY,
                List.of(),
                RedundancySummary.of(
                        List.of(
                                new ChunkCount(
                                        ChunkCoding.of(StorageClass.STANDARD),
                                        14,
                                        4,
                                        false,
                                        1,
                                        1,
                                        List.of(),
                                        false),
                                new ChunkCount(
                                        ChunkCoding.of(StorageClass.STANDARD),
                                        13,
                                        3,
                                        true,
                                        1,
                                        1,
                                        List.of(),
                                        false),
                                new ChunkCount(
                                        ChunkCoding.of(StorageClass.STANDARD),
                                        13,
                                        3,
                                        false,
                                        1,
                                        1,
                                        List.of(),
                                        false),
                                new ChunkCount(
                                        ChunkCoding.of(StorageClass.STANDARD),
                                        10,
                                        0,
                                        false,
                                        1,
                                        1,
                                        List.of(),
                                        false),
                                new ChunkCount(
                                        ChunkCoding.of(StorageClass.STANDARD),
                                        9,
                                        -1,
                                        false,
                                        1,
                                        1,
                                        List.of(),
                                        false)),
                        0,
                        isRecounting),
                null,
                new PendingPurges(1, 1_000, 60_000, "", List.of()),
                List.of(),
                0,
                0,
                List.of(),
                new LogRates(0, 0),
                CheckpointStatus.NONE,
                null,
                List.of(),
                HealthVerdict.of(List.of(), List.of()),
                HealthVerdict.HEALTHY,
                "");
    }
}
