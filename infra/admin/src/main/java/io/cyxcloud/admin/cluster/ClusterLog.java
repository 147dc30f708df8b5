package io.cyxcloud.admin.cluster;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.SchemaSection;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster map, drain progress and checkpoint status up to the log's end. Blocking and
 * thread-safe.
 */
final class ClusterLog implements AutoCloseable {
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    private final KafkaAccess kafka;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<DiskId, DrainProgress> drains = new HashMap<>();
    private final Map<DiskId, Long> drainEpochs = new HashMap<>();
    private ClusterMap map = ClusterMap.EMPTY;
    private @Nullable EventTail<ClusterMap> maps;
    private @Nullable EventTail<MembershipCommand> counts;
    private @Nullable CheckpointClient checkpoints;

    ClusterLog(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /** A command only waits for the brokers: it needs no metadata, and writes nothing. */
    static ClusterLog of(AdminCluster cluster) throws IOException, InterruptedException {
        CyxConfig config = cluster.config();
        return cluster.shared(
                ClusterLog.class,
                () -> {
                    if (cluster.isServing()) {
                        return new ClusterLog(cluster.context().kafka());
                    }
                    SchemaSection.installSources(config);
                    try (BrokerLink broker = new BrokerLink(config.kafka())) {
                        broker.awaitBroker();
                        broker.awaitTopics();
                    }
                    return new ClusterLog(BrokerLink.access(config.kafka()));
                });
    }

    KafkaAccess kafka() {
        return kafka;
    }

    ClusterMap map() throws IOException, InterruptedException {
        return locked(() -> {
            if (maps == null) {
                maps = new EventTail<>(kafka, Topics.CLUSTER_MAP, EventTail.From.BEGINNING);
            }
            maps.drain((_, _, read) -> map = read.epoch() > map.epoch() ? read : map);
            return map;
        });
    }

    /** The progress of a drain as text, and whether every partition has counted. */
    record Progress(boolean counted, String line) {}

    Progress progress(DiskId disk) throws IOException, InterruptedException {
        return locked(() -> {
            if (counts == null) {
                counts = new EventTail<>(kafka, Topics.MEMBERSHIP_COMMANDS, EventTail.From.NOW);
            }
            counts.drain((_, atMs, command) -> {
                if (command instanceof MembershipCommand.ReportDrainProgress count
                        && count.epoch() >= epoch(count.disk())) {
                    drain(count.disk()).update(count, atMs);
                }
            });
            DrainProgress progress = drain(disk);
            return new Progress(progress.hasAllCounts(), progress.line());
        });
    }

    CheckpointStatus checkpointStatus() throws IOException, InterruptedException {
        return locked(() -> checkpoints().status());
    }

    /**
     * Executes a membership command, and throws {@link OperatorException} unless it was applied.
     */
    None execute(AdminCommand command) throws InterruptedException {
        try (DiskAdminClient membership = new DiskAdminClient(kafka)) {
            String rejection = membership.execute(command);
            if (!rejection.isEmpty()) {
                throw new OperatorException(rejection);
            }
        }
        // The commit marker can reach the response before it reaches the new map.
        try (Admin admin = Admin.create(kafka.with(Map.of()))) {
            var _ =
                    new CausalEndOffsets(admin)
                            .committed(List.of(new TopicPartition(Topics.CLUSTER_MAP.name(), 0)));
        }
        return None.VALUE;
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (maps != null) {
                maps.closeIdle();
            }
            if (counts != null) {
                counts.closeIdle();
            }
            if (checkpoints != null) {
                checkpoints.close();
            }
        } finally {
            lock.unlock();
        }
    }

    private CheckpointClient checkpoints() {
        if (checkpoints == null) {
            checkpoints = new CheckpointClient(kafka);
        }
        return checkpoints;
    }

    private long epoch(DiskId disk) {
        return map.disk(disk).map(DiskInfo::adminState).map(AdminState::epoch).orElse(0L);
    }

    /** Discards the counts of an earlier drain. */
    private DrainProgress drain(DiskId disk) {
        Long epoch = epoch(disk);
        if (!epoch.equals(drainEpochs.put(disk, epoch))) {
            drains.remove(disk);
        }
        return drains.computeIfAbsent(disk, _ -> new DrainProgress(chunkPartitionCount()));
    }

    private int chunkPartitionCount() {
        try (LogReader reader = new LogReader(kafka, Map.of())) {
            return reader.partitions(Topics.PLACEMENTS.name()).size();
        }
    }

    private <T> T locked(AdminCluster.Opener<T> read) throws IOException, InterruptedException {
        if (!lock.tryLock(LOCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw AdminException.unavailable("the brokers do not respond");
        }
        try {
            return read.open();
        } catch (KafkaException e) {
            throw AdminException.unavailable("cannot reach the brokers: " + e.getMessage());
        } finally {
            lock.unlock();
        }
    }
}
