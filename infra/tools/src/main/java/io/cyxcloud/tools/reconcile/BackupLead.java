package io.cyxcloud.tools.reconcile;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.Offsets;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.broker.recovery.PartitionRemains;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.tools.restore.NodeBackup;
import io.cyxcloud.tools.restore.RestorePlan;
import io.cyxcloud.tools.restore.RestorePlanner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds acknowledged records that only the backup still has. Blocking and thread-safe. */
public final class BackupLead {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private BackupLead() {}

    /**
     * Keeps {@code server --resume --accept-loss} from discarding records that a recovery would
     * keep. A backup that cannot be restored from these disks is reported, and is no obstacle.
     *
     * @param survivors the disks of the stopped server
     * @param lost the argument of {@code --resume}
     * @throws OperatorException if the backup is ahead of their replicas
     */
    public static void requireNone(
            CyxConfig config, List<Disk> survivors, String lost, Consumer<String> progress)
            throws IOException {
        RestorePlan plan;
        try (NodeBackup backup = NodeBackup.ofServers(config, survivors, progress)) {
            plan = RestorePlanner.choose(backup, null, progress);
        } catch (IOException | OperatorException e) {
            progress.accept("The log's backup cannot be used: " + e.getMessage());
            return;
        }
        if (isAhead(plan, survivors.stream().map(Disk::log).toList())) {
            throw new OperatorException(
                    "cannot resume: the backup has records that the surviving log replica lacks. To keep both, run 'cyxcloud log recover --damaged --lost %s %s'"
                            .formatted(
                                    lost,
                                    survivors.stream()
                                            .map(disk -> disk.root().toString())
                                            .collect(Collectors.joining(" "))));
        }
    }

    /**
     * Returns whether a source partition ends later in a backup than in stopped replicas of its
     * log.
     */
    public static boolean isAhead(RestorePlan plan, List<Path> directories) throws IOException {
        List<Path> replicas = plan.replicasAmong(directories);
        for (var end : Offsets.byPartition(plan.endOffsets()).entrySet()) {
            if (!replicas.isEmpty()
                    && Topics.hasReferencedOffsets(end.getKey().topic())
                    && new PartitionRemains(replicas, end.getKey()).end() < end.getValue()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the source partitions that have lost their last record in the backup. End offsets do
     * not show that, because later writes reuse the lost offsets.
     *
     * @throws IOException if the backup cannot be read now
     */
    public static List<String> find(
            KafkaAccess kafka, NodeBackup root, long generation, Consumer<String> progress)
            throws IOException {
        Map<TopicPartition, ConsumerRecord<byte[], byte[]>> lastRecords = new HashMap<>();
        Collection<String> sources = LogReconciliation.sources();
        for (LogId id : root.exists() ? LogBackup.logs(root) : List.<LogId>of()) {
            if (id.generation() == generation) {
                try {
                    RestorePlanner.plan(new LogBackup(root, id), progress)
                            .readRecords(record -> {
                                String topic = TopicPrefix.add(record.topic());
                                if (sources.contains(topic)) {
                                    lastRecords.put(
                                            new TopicPartition(topic, record.partition()),
                                            record.toConsumerRecord());
                                }
                            });
                } catch (OperatorException e) {
                    progress.accept("not used: " + e.getMessage());
                }
            }
        }
        List<String> behind = new ArrayList<>();
        try (RecordCursor log = RecordCursor.committed(kafka, TIMEOUT)) {
            lastRecords.forEach((partition, saved) -> {
                var _ = log.open(partition);
                ConsumerRecord<byte[], byte[]> present = log.at(saved.offset());
                if (present == null
                        ? !log.isTruncated(saved.offset())
                        : !Arrays.equals(present.value(), saved.value())) {
                    behind.add(partition.toString());
                }
            });
        }
        return behind.stream().sorted().toList();
    }
}
