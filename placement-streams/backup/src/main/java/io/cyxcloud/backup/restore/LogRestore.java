package io.cyxcloud.backup.restore;

import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.log.ClusterRules;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Rebuilds a log on new, empty brokers, from the cluster's backup or from an export. The result has
 * the original offsets, complete changelogs and a higher generation, so metadata instances discard
 * their stores and fold only the records after the checkpoint. Blocking and not thread-safe.
 */
public final class LogRestore {
    /** The records of a plan, and any that continue it. */
    public interface Records {
        /** Passes them to the sink, in offset order within each partition. */
        void read(Consumer<LoggedRecord> sink) throws IOException;

        /** Returns a topic's count, which exceeds the plan's if the cluster grew after that. */
        default int partitionCount(Topic<?> topic, int plannedCount) {
            return plannedCount;
        }
    }

    private final CyxConfig.Kafka config;
    private final KafkaAccess kafka;
    private final Consumer<String> progress;

    /**
     * Prepares a restore.
     *
     * @param progress receives a line for each phase, and every few seconds
     */
    public LogRestore(CyxConfig.Kafka config, Consumer<String> progress) {
        this.config = config;
        this.kafka = BrokerLink.access(config);
        this.progress = progress;
    }

    /**
     * Writes the log. No backup is changed.
     *
     * @param backups all of the cluster's known backups, whose logs the new one replaces
     * @throws OperatorException if the brokers already have a log. A restore that fails after it
     *     has begun to write cannot be resumed, and no role starts on its remains.
     */
    public void run(RestorePlan plan, Records records, List<BackupStore> backups)
            throws IOException, InterruptedException {
        long generation = 1;
        Map<Topic<?>, Integer> counts = partitionCounts(plan);
        counts.replaceAll(records::partitionCount);
        Map<TopicPartition, Long> starts = new HashMap<>(plan.startOffsets());
        for (BackupStore root : backups) {
            for (LogId replaced : LogBackup.logs(root)) {
                generation = Math.max(generation, replaced.generation() + 1);
            }
            // Only its own chunk partition can delete a shard, so a growth is never undone.
            Integer planned = counts.get(Topics.OBJECT_COMMANDS);
            if (root instanceof DiskBackup && planned != null) {
                int factor = RestorePlanner.growthFactor(root, planned, progress);
                counts.replaceAll((topic, count) -> Topics.grows(topic) ? factor * count : count);
            }
            // The access log is not restored, but must continue after its archived records.
            for (int p = 0; p < counts.getOrDefault(Topics.ACCESS_LOG, 0); p++) {
                long end = new FileArchive(root).end(Topics.ACCESS_LOG.baseName(), p);
                starts.merge(new TopicPartition(Topics.ACCESS_LOG.name(), p), end, Math::max);
            }
        }
        try (Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-restore")))) {
            RestoreTarget target = new RestoreTarget(admin, config);
            target.begin(counts);
            try {
                long recoveredMs = write(admin, plan, starts, records, counts);
                restoreGroupOffsets(admin, plan);
                startGeneration(admin, generation, recoveredMs);
                declare(new LogId(generation, LogIdentity.topicId(admin)), plan, backups);
                target.finish();

            } catch (IOException | OperatorException | LogUnavailableException | KafkaException e) {
                throw new OperatorException(
                        "the restore failed: %s. To try again: %s"
                                .formatted(e.getMessage(), TopicDefinition.RETRY_IMPORT_ADVICE),
                        e);
            }
        }
    }

    /** Returns the time in the fences. */
    private long write(
            Admin admin,
            RestorePlan plan,
            Map<TopicPartition, Long> starts,
            Records records,
            Map<Topic<?>, Integer> counts)
            throws IOException, InterruptedException {
        try (LogWriter writer = new LogWriter(kafka, admin, progress)) {
            writer.startAt(starts);
            progress.accept(
                    "restoring %s and %s"
                            .formatted(
                                    Plural.of(plan.recordCount(), "record"),
                                    Plural.of(plan.rowCount(), "row")));
            NeededRules rules = NeededRules.of(plan);
            records.read(rules.andThen(writer::append));
            // An old backup does not undo the finalization that the roster has.
            var finalized = new RulesRange(RulesRange.FIRST, RulesInEffect.current());
            new ClusterRules(admin).write(rules.range().max(finalized), config);
            writer.endAt(Offsets.byPartition(plan.endOffsets()));
            writer.writeChangelogs(plan, plan.stores(), config.replicationFactor(), true);
            long recoveredMs = System.currentTimeMillis();
            writer.endWithFences(counts, recoveredMs);
            writer.finish();
            return recoveredMs;
        }
    }

    /** Consumers continue where they were at the checkpoint, and may repeat later work. */
    private static void restoreGroupOffsets(Admin admin, RestorePlan plan)
            throws InterruptedException {
        if (plan.checkpoint() == null) {
            return;
        }
        Map<TopicPartition, Long> ends = Offsets.byPartition(plan.endOffsets());
        for (var group : plan.checkpoint().groupOffsets().entrySet()) {
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            Offsets.byPartition(group.getValue())
                    .forEach((partition, offset) -> {
                        // A consumer before the start reads on from the archive.
                        if (offset >= 0 && ends.containsKey(partition)) {
                            long end = ends.get(partition);
                            offsets.put(partition, new OffsetAndMetadata(Math.min(offset, end)));
                        }
                    });
            if (!offsets.isEmpty()) {
                AdminFutures.get(
                        admin.alterConsumerGroupOffsets(TopicPrefix.add(group.getKey()), offsets)
                                .all());
            }
        }
    }

    private void startGeneration(Admin admin, long generation, long recoveredMs)
            throws InterruptedException {
        try (BrokerLink broker = new BrokerLink(config)) {
            var _ = broker.createTopics(); // those that are not backed up
        }
        long nowMs = System.currentTimeMillis();
        var started = new IntegrityEvent.ReconcileStarted(generation, nowMs);
        var finished = LogWriter.finished(admin, generation, recoveredMs);
        LogWriter.appendEvents(kafka, Topics.LOG_INTEGRITY, List.of(started, finished), _ -> key());
    }

    /** Records the files that were found, so that a disk can detect that an old copy was read. */
    private void declare(LogId log, RestorePlan plan, List<BackupStore> backups)
            throws IOException, InterruptedException {
        List<DiskId> disks = new ArrayList<>();
        List<Integer> hashes = new ArrayList<>();
        for (BackupStore root : backups) {
            if (root instanceof DiskBackup onDisks) {
                disks.addAll(new TreeSet<>(onDisks.readableDisks()));
                hashes.addAll(onDisks.hashesReplacedBy(log));
            }
        }
        String source = plan.backup().id().cluster();
        var restored = new BindingEvent.LogRestored(source, log.toString(), disks, hashes);
        LogWriter.appendEvents(kafka, Topics.LOG_BINDINGS, List.of(restored), _ -> key());
    }

    private static byte[] key() {
        return RecordKeys.ofText("restore");
    }

    /** Topics that are not backed up do not grow. */
    private static Map<Topic<?>, Integer> partitionCounts(RestorePlan plan) {
        Map<String, List<Long>> unknown = new HashMap<>(plan.endOffsets());
        Map<Topic<?>, Integer> counts = new HashMap<>();
        for (Topic<?> topic : Topics.ALL) {
            List<Long> ends = unknown.remove(topic.baseName());
            if (ends == null && topic.partitioning() != Topic.Partitioning.ONE) {
                ends = plan.endOffsets().get(Topics.WITH_INITIAL_COUNT.baseName());
            }
            if (ends != null) {
                counts.put(topic, ends.size());
            }
        }
        if (!unknown.isEmpty()) {
            throw new OperatorException(
                    "unknown topics %s: this version of cyxcloud is older than the log"
                            .formatted(unknown.keySet()));
        }
        return counts;
    }
}
