package io.cyxcloud.backup.reconcile;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds acknowledged records that only the backup still has. Blocking and thread-safe. */
public final class BackupLead {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private BackupLead() {}

    /** Throws {@link OperatorException} if there are any, or the backup cannot be read now. */
    public static void requireNone(
            KafkaAccess kafka, DiskBackup root, long generation, Consumer<String> progress) {
        List<String> behind;
        try {
            behind = find(kafka, root, generation, progress);
        } catch (IOException e) {
            throw new OperatorException(
                    "the backup may have the lost records, but cannot be read: %s. Provide the key file and start the disks, or add --accept-loss"
                            .formatted(e.getMessage()),
                    e);
        }
        if (!behind.isEmpty()) {
            throw new OperatorException(
                    "the backup has records that %s lost, so nothing was changed. To keep them, stop all servers and run 'cyxcloud recover --damaged' with all disks, which combines the backup with the log. With separate brokers, a new log has only the backup. --accept-loss discards them"
                            .formatted(String.join(", ", behind)));
        }
    }

    /**
     * Returns the source partitions that have lost their last record in the backup. End offsets do
     * not show that, because later writes reuse the lost offsets.
     *
     * @throws IOException if the backup cannot be read now
     */
    private static List<String> find(
            KafkaAccess kafka, DiskBackup root, long generation, Consumer<String> progress)
            throws IOException {
        Map<TopicPartition, ConsumerRecord<byte[], byte[]>> lastRecords = new HashMap<>();
        Collection<String> sources = LogReconciliation.sources();
        for (LogId id : root.exists() ? LogBackup.logs(root) : List.<LogId>of()) {
            if (id.generation() == generation) {
                try {
                    RestorePlan plan = RestorePlanner.plan(new LogBackup(root, id), progress);
                    if (plan.loss() != null) {
                        progress.accept("the backup's last steps are not used: " + plan.loss());
                    }
                    plan.readRecords(record -> {
                        String topic = TopicPrefix.add(record.topic());
                        if (sources.contains(topic)) {
                            lastRecords.put(
                                    new TopicPartition(topic, record.partition()),
                                    record.toConsumerRecord());
                        }
                    });
                } catch (OperatorException e) { // Damage is permanent, so waiting keeps nothing.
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
