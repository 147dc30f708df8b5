package io.cyxcloud.tools.restore;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.ExportOrder;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.kafka.recovery.PartitionRemains;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Stands in for the backup of a log that has had none, so that its replicas supply everything. */
final class EmptyBackup {
    private EmptyBackup() {}

    /**
     * Returns a plan without records for the longest log among stopped replicas. Blocking.
     *
     * @param replicas older logs first, because an interrupted recovery leaves a partial copy
     * @return empty if there is a backup, or no replica. Also if a log was truncated: it has a
     *     backup, which cannot be read now
     */
    static Optional<RestorePlan> plan(BackupStore root, List<Path> replicas) throws IOException {
        if (!LogBackup.logs(root).isEmpty()) {
            return Optional.empty();
        }
        RestorePlan longest = null;
        long recordCountMax = -1;
        for (Path replica : replicas) {
            Map<String, List<Long>> starts = new HashMap<>();
            long recordCount = 0;
            for (Topic<?> topic : ExportOrder.topics()) {
                int count = PartitionRemains.partitionCount(replica, topic.name());
                starts.put(topic.baseName(), Collections.nCopies(count, 0L));
                for (int index = 0;
                        index < count && Topics.hasReferencedOffsets(topic.name());
                        index++) {
                    var remains =
                            new PartitionRemains(
                                    List.of(replica), new TopicPartition(topic.name(), index));
                    if (remains.isTruncated()) {
                        return Optional.empty();
                    }
                    recordCount += remains.end();
                }
            }
            var id =
                    new LogId(
                            0,
                            PartitionRemains.topicId(
                                    replica, new TopicPartition(Topics.LOG_INTEGRITY.name(), 0)));
            if (recordCount > recordCountMax
                    && !id.cluster().isEmpty()
                    && hasAllPartitions(starts)) {
                var step =
                        new StepManifest(
                                DataFormat.LOG.version(),
                                1,
                                "",
                                0,
                                id.toString(),
                                true,
                                "",
                                "",
                                0,
                                starts,
                                starts);
                longest =
                        new RestorePlan(
                                new LogBackup(root, id), null, List.of(step), List.of(), null);
                recordCountMax = recordCount;
            }
        }
        return Optional.ofNullable(longest);
    }

    /** Topics that are read or grow together have the same count, unless a directory is missing. */
    private static boolean hasAllPartitions(Map<String, List<Long>> starts) {
        Map<Topic.Partitioning, Integer> counts = new EnumMap<>(Topic.Partitioning.class);
        for (Topic<?> topic : ExportOrder.topics()) {
            int count = starts.getOrDefault(topic.baseName(), List.of()).size();
            var group = Topics.grows(topic) ? Topic.Partitioning.CHUNKS : topic.partitioning();
            if (count == 0 || counts.computeIfAbsent(group, _ -> count) != count) {
                return false;
            }
        }
        return true;
    }
}
