package io.cyxcloud.backup.growth;

import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.events.integrity.IntegrityEvent.LogDiverged;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAlerts;
import io.cyxcloud.placement.api.query.MetadataResponse.AlertsResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;

/** The clients of one {@link GrowthDriver}. Blocking and not thread-safe. */
final class GrowthSession implements GrowthDriver.Cluster, AutoCloseable {
    private static final String CLIENT_ID = "cyxcloud-growth";
    private static final Duration SPACE_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final CloseableStack parts = new CloseableStack();
    private final RetryingQueryClient queries;
    private final Admin admin;
    private final LogIdentity identity;
    private final GrowthLoop.LogDisks disks;

    /** Not the process's producer, whose buffer the pages would take from clients. */
    private final EventLog log;

    private long recoveredMs;
    private long nextSpaceCheckNs = System.nanoTime();

    /** Takes ownership of the route. */
    GrowthSession(KafkaAccess kafka, MetadataRoute route, GrowthLoop.LogDisks disks) {
        this.disks = disks;
        try {
            queries = parts.add(new RetryingQueryClient(route));
            log = parts.add(new EventLog(kafka, CLIENT_ID, EventLog.Limits.LOW_LATENCY));
            admin = Admin.create(kafka.withShortTimeout().with(Map.of("client.id", CLIENT_ID)));
            identity = new LogIdentity(kafka.withShortTimeout(), admin);
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    GrowthDriver driver(int count) throws InterruptedException {
        List<String> unequal = GrowingTopics.unequalTo(admin, count);
        if (!unequal.isEmpty()) {
            throw new OperatorException(
                    "%s do not have %d partitions; run 'cyxcloud topics grow' again"
                            .formatted(unequal, count));
        }
        var _ = identity.current();
        recoveredMs = identity.recoveredMs();
        return new GrowthDriver(queries, CommandLog.pinnedTo(log, recoveredMs), this, count);
    }

    @Override
    public long generation() throws InterruptedException {
        long generation = identity.current().generation();
        if (identity.recoveredMs() != recoveredMs) { // A restore can repeat a generation.
            throw new OperatorException("the log was recovered");
        }
        return generation;
    }

    @Override
    public void appendBarrier() {
        var _ = deadline().await(log.appendPadding(Topics.LOG_INTEGRITY, 0));
    }

    @Override
    public void awaitChunkPartitions(int count) {
        for (int p = 0; p < count; p++) {
            var _ =
                    queries.query(
                            new FindAlerts(MetadataTable.CHUNKS, p),
                            AlertsResponse.class,
                            deadline());
        }
    }

    @Override
    public void awaitEvents() throws InterruptedException {
        FoldCommits.awaitEvents(admin, AggregateKind.OBJECTS);
    }

    @Override
    public void requireLogSpace() throws InterruptedException {
        if (System.nanoTime() - nextSpaceCheckNs >= 0) {
            for (BrokerDisk disk : readDisks()) {
                if (disk.isLow()) {
                    throw new OperatorException(disk.finding());
                }
            }
            nextSpaceCheckNs = System.nanoTime() + SPACE_CHECK_INTERVAL.toNanos();
        }
    }

    /** An external Kafka may refuse to report its disks. Gateways then keep writing too. */
    private List<BrokerDisk> readDisks() throws InterruptedException {
        try {
            return disks.read();
        } catch (LogUnavailableException e) {
            Throwable reply = e.getCause() == null ? null : e.getCause().getCause();
            if (reply instanceof ApiException && !(reply instanceof RetriableException)) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public void reportLoss(long generation, String finding) {
        var event = new LogDiverged(generation, finding, System.currentTimeMillis());
        var _ =
                deadline()
                        .await(
                                log.append(
                                        Topics.LOG_INTEGRITY,
                                        RecordKeys.ofText("diverged"),
                                        event));
    }

    @Override
    public void close() {
        try (parts) {
            admin.close(Duration.ZERO);
        }
    }

    private static Deadline deadline() {
        return Deadline.in(GrowthDriver.TIMEOUT);
    }
}
