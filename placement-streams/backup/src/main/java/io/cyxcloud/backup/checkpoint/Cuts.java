package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.repair.streams.RepairTopology;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.AdminFutures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets at which a checkpoint's state is taken. Effects come before their causes, so that no
 * store has folded a record that the checkpoint's other stores have yet to emit.
 *
 * @param createdMs a time before the first offset was taken, Unix ms
 * @param groups the committed offsets of the cluster's consumer groups, by base name
 * @param repairs the end of each partition of the repair changelog; empty if there is none
 * @param changelogs a transaction boundary in each partition of the stores' changelogs
 */
record Cuts(
        long createdMs,
        Map<String, Map<TopicPartition, Long>> groups,
        Map<TopicPartition, Long> repairs,
        Map<TopicPartition, Long> changelogs) {
    private static final int ATTEMPTS_MAX = 10;

    /** Takes the offsets. Blocks until the transactions that are open have ended. */
    static Cuts take(KafkaAccess kafka, Admin admin, TruncatedTopics topics)
            throws InterruptedException {
        long createdMs = System.currentTimeMillis();
        Map<String, Map<TopicPartition, Long>> groups = groups(admin, topics);
        String repairLog =
                DerivedTopics.changelog(RepairService.applicationId(), RepairTopology.REPAIR_STORE);
        Map<TopicPartition, Long> repairs = Map.of();
        if (AdminFutures.get(admin.listTopics().names()).contains(repairLog)) {
            var described = TruncatedTopics.describe(admin, List.of(repairLog));
            repairs = topics.offsets().committed(described.getOrDefault(repairLog, List.of()));
        }
        List<TopicPartition> chunks = topics.changelogOf(AggregateKind.CHUNKS);
        List<TopicPartition> others = new ArrayList<>(topics.changelogs());
        others.removeAll(chunks);
        Map<TopicPartition, Long> changelogs = boundaries(kafka, topics.offsets(), chunks);
        changelogs.putAll(boundaries(kafka, topics.offsets(), others));
        return new Cuts(createdMs, groups, repairs, changelogs);
    }

    /** Returns the offsets that a group has committed, by partition. */
    static Map<TopicPartition, Long> committed(Admin admin, String group)
            throws InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        AdminFutures.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .forEach((partition, committed) -> {
                    if (committed != null) {
                        offsets.put(partition, committed.offset());
                    }
                });
        return offsets;
    }

    private static Map<String, Map<TopicPartition, Long>> groups(
            Admin admin, TruncatedTopics topics) throws InterruptedException {
        Map<String, Map<TopicPartition, Long>> groups = new HashMap<>();
        Set<TopicPartition> exported = Set.copyOf(topics.exported());
        for (GroupListing group : AdminFutures.get(admin.listGroups().all())) {
            if (TopicPrefix.owns(group.groupId())) {
                Map<TopicPartition, Long> offsets = committed(admin, group.groupId());
                offsets.keySet().retainAll(exported);
                if (!offsets.isEmpty()) {
                    groups.put(TopicPrefix.strip(group.groupId()), offsets);
                }
            }
        }
        return groups;
    }

    /**
     * Returns offsets that split no committed transaction. A last stable offset is the beginning of
     * an open transaction. If that belongs to a fenced instance, it can lie inside a transaction of
     * the partition's owner. So it is used only if its own transaction commits.
     */
    private static Map<TopicPartition, Long> boundaries(
            KafkaAccess kafka, CausalEndOffsets offsets, List<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> cuts = new HashMap<>();
        List<TopicPartition> remaining = new ArrayList<>(partitions);
        try (RecordCursor cursor = RecordCursor.committed(kafka, Duration.ofSeconds(30))) {
            for (int attempt = 0; attempt < ATTEMPTS_MAX && !remaining.isEmpty(); attempt++) {
                Map<TopicPartition, Long> stable = offsets.committed(remaining);
                Map<TopicPartition, Long> later = offsets.committed(remaining);
                stable.forEach((partition, cut) -> {
                    if (cut.equals(later.get(partition))
                            || (cursor.open(partition) > cut && cursor.at(cut) != null)) {
                        cuts.put(partition, cut);
                    }
                });
                remaining.removeAll(cuts.keySet());
            }
        }
        if (!remaining.isEmpty()) {
            throw new OperatorException(
                    "the transactions in %s keep aborting; check the metadata instances' logs"
                            .formatted(remaining.getFirst()));
        }
        return cuts;
    }
}
