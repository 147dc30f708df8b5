package io.cyxcloud.tools.reconcile;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.restore.NodeBackup;
import io.cyxcloud.tools.restore.RestorePlanner;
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
