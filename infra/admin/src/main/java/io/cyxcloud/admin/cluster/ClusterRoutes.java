package io.cyxcloud.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.admin.status.CheckpointReport;
import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.admin.status.StatusJson;
import io.cyxcloud.admin.status.StatusReport;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DisksFold;
import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.runtime.config.sections.RegionSection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Implements the endpoints for status, disks, machines and background work. */
public final class ClusterRoutes {
    /** A count that takes longer resumes with the next command. */
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(15);

    /** A disk with no heartbeat in this window is shown with its cluster map entry only. */
    private static final long HEARTBEAT_WINDOW_MS = 10_000;

    private ClusterRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        List<Route<?, ?>> own =
                List.of(
                        Route.of(
                                ClusterApi.STATUS,
                                (_, query) ->
                                        query.asOf() == null
                                                ? json(read(cluster, false))
                                                : past(cluster, query.asOf())),
                        Route.of(ClusterApi.STATUS_REPORT, (_, _) -> report(read(cluster, true))),
                        Route.of(ClusterApi.SERIES, (_, _) -> poller(cluster).series()),
                        Route.of(ClusterApi.TRAFFIC, (_, _) -> poller(cluster).traffic().series()),
                        Route.of(ClusterApi.BUSIEST, (_, _) -> poller(cluster).traffic().busiest()),
                        Route.of(ClusterApi.FORECAST, (_, _) -> forecast(cluster)),
                        Route.of(
                                ClusterApi.CLASSES,
                                (_, _) ->
                                        ClassTable.of(
                                                ClusterLog.of(cluster).map(),
                                                RegionSection.classes(cluster.config().cluster()))),
                        Route.of(
                                ClusterApi.LOG,
                                (_, _) -> log(ClusterLog.of(cluster).checkpointStatus())),
                        Route.of(
                                ClusterApi.CHECKPOINT,
                                (caller, request) -> checkpoint(cluster, caller, request)));
        return Stream.of(
                        own,
                        DiskRoutes.of(cluster),
                        RebalanceRoutes.of(cluster),
                        UpgradeRoutes.of(cluster),
                        MachineRoutes.of(cluster))
                .flatMap(List::stream)
                .toList();
    }

    private static StatusPoller poller(AdminCluster cluster)
            throws IOException, InterruptedException {
        return cluster.shared(
                StatusPoller.class,
                () -> {
                    throw AdminException.conflict(
                            "only a console samples the status; use --endpoint");
                });
    }

    private static ClusterStatus read(AdminCluster cluster, boolean fresh)
            throws IOException, InterruptedException {
        if (cluster.isServing()) {
            return poller(cluster).read(fresh);
        }
        KafkaAccess kafka = ClusterLog.of(cluster).kafka();
        return cluster.shared(
                        ClusterStatusReader.class,
                        () ->
                                new ClusterStatusReader(
                                        cluster.config(), kafka, COUNT_TIMEOUT, List::of))
                .read(COUNT_TIMEOUT);
    }

    private static JsonNode json(ClusterStatus status) {
        return StatusJson.of(status)
                .set("activeAlerts", Documents.toJson(AlertRule.active(status)));
    }

    /** Formats a status as data and as text. Pure. */
    public static ClusterApi.StatusText report(ClusterStatus status) {
        return new ClusterApi.StatusText(
                status.verdict().state().exitStatus(), json(status), StatusReport.text(status));
    }

    private static JsonNode past(AdminCluster cluster, long timeMs)
            throws IOException, InterruptedException {
        if (timeMs < 0 || timeMs > System.currentTimeMillis()) {
            throw AdminException.invalid("asOf: expected a past time in Unix ms");
        }
        LogHistoryReader log = new LogHistoryReader(cluster.context().history());
        DisksFold disks = new DisksFold();
        disks.apply(log.last(Topics.CLUSTER_MAP, timeMs).orElse(ClusterMap.EMPTY));
        log.between(
                Topics.HEARTBEATS,
                timeMs - HEARTBEAT_WINDOW_MS,
                timeMs,
                (_, atMs, heartbeat) -> disks.apply(heartbeat, atMs));
        ObjectNode json =
                Json.MAPPER
                        .createObjectNode()
                        .put("atMs", timeMs)
                        .put("epoch", disks.map().epoch());
        json.set("disks", StatusJson.of(disks.disks()));
        return json;
    }

    private static CapacityForecast forecast(AdminCluster cluster)
            throws IOException, InterruptedException {
        ClusterStatus status = read(cluster, false);
        if (status.disks().isEmpty()) {
            throw AdminException.unavailable("the cluster status is unknown; try again later");
        }
        List<CapacityForecast.Usage> samples =
                new ArrayList<>(
                        cluster.shared(UsageHistory.class, UsageHistory::new)
                                .read(
                                        new LogHistoryReader(cluster.context().history()),
                                        status.atMs() - 1));
        samples.add(new CapacityForecast.Usage(status.atMs(), status.usedBytes()));
        return CapacityForecast.of(
                samples, Math.max(0, status.capacityBytes() - status.usedBytes()));
    }

    private static JobApi.Job checkpoint(
            AdminCluster cluster, Caller caller, ClusterApi.Checkpoint request)
            throws IOException, InterruptedException {
        KafkaAccess kafka = ClusterLog.of(cluster).kafka();
        Duration timeout =
                Duration.ofSeconds(Objects.requireNonNullElse(request.timeoutSeconds(), 3_600));
        Jobs.Work work =
                progress -> {
                    try (CheckpointClient client = new CheckpointClient(kafka)) {
                        if (client.status().atMs() == 0) {
                            progress.print(
                                    "waiting for a metadata instance that runs with log.checkpoints=true");
                        }
                        var outage = new OutageWait(progress::print);
                        CheckpointStatus done =
                                client.request(
                                        request.truncate(),
                                        timeout,
                                        now -> {
                                            outage.onResponse();
                                            progress.print(
                                                    now.activity().isEmpty()
                                                            ? now.failure()
                                                            : now.activity());
                                        },
                                        () -> {
                                            var _ = outage.attempt(() -> probe(cluster, client));
                                        });
                        return new Jobs.Outcome("checkpoint " + done.checkpointNumber(), log(done));
                    }
                };
        return Jobs.of(cluster).start(caller, ClusterApi.CHECKPOINT, "Write a checkpoint", work);
    }

    /** Contacts the brokers, and then the checkpoint leader, which owns the bucket partition. */
    private static BucketsResponse probe(AdminCluster cluster, CheckpointClient client)
            throws IOException, InterruptedException {
        var _ = client.status();
        return cluster.metadata().buckets(new FindBuckets("", "", null, 0));
    }

    private static ClusterApi.LogStatus log(CheckpointStatus status) {
        long nowMs = System.currentTimeMillis();
        return new ClusterApi.LogStatus(
                StatusJson.of(status),
                !status.failure().isEmpty() || !status.alerts(nowMs).isEmpty(),
                CheckpointReport.text(status, nowMs));
    }
}
