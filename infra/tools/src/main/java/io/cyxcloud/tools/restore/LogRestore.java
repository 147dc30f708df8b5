package io.cyxcloud.tools.restore;

import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.archive.FileArchive;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.Offsets;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.broker.AdminFutures;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.broker.TopicDefinition;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a log on new, empty brokers, from the cluster's backup or from an export. The result has
 * the original offsets, complete changelogs and a higher generation, so metadata instances discard
 * their stores and fold only the records after the checkpoint. Blocking and not thread-safe.
 */
public final class LogRestore {
    /**
     * The outcome of a restore.
     *
     * @param log the log that was restored
     * @param checkpoint the number of the checkpoint that was used; 0 if none
     * @param recoveryPointMs every change that was acknowledged before this time is restored; Unix
     *     ms
     * @param replicas the later changes that were restored too
     */
    public record Result(
            String log,
            long checkpoint,
            int stepCount,
            long rowCount,
            long recordCount,
            long recoveryPointMs,
            ReplicaTail.Result replicas) {
        /** Returns the outcome that a plan has. */
        public static Result of(RestorePlan plan) {
            return of(plan, ReplicaTail.Result.NONE);
        }

        private static Result of(RestorePlan plan, ReplicaTail.Result replicas) {
            return new Result(
                    plan.backup().id().toString(),
                    plan.checkpoint() == null ? 0 : plan.checkpoint().number(),
                    plan.steps().size(),
                    plan.rowCount(),
                    plan.recordCount(),
                    plan.recoveryPointMs(),
                    replicas);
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
     * Restores the latest log of a backup or an export, with no loss other than its age.
     *
     * @throws OperatorException as {@link #run(BackupStore, LogId, boolean)} does
     */
    public Result run(BackupStore root) throws IOException, InterruptedException {
        return run(root, null, false);
    }

    /**
     * Verifies the files, and restores a log. The source is not changed.
     *
     * @param wanted the log to restore; null for the latest
     * @param acceptLoss whether to stop at a damaged step instead of failing
     * @throws OperatorException if the brokers already have a log, or the files are damaged. A
     *     restore that fails after it has begun to write cannot be resumed, and no role starts on
     *     its remains.
     */
    public Result run(BackupStore root, @Nullable LogId wanted, boolean acceptLoss)
            throws IOException, InterruptedException {
        return restore(root, plan(root, wanted, acceptLoss), List.of());
    }

    /** Carries out the first half of {@link #run}, which verifies the files and needs no broker. */
    public RestorePlan plan(BackupStore root, @Nullable LogId wanted, boolean acceptLoss)
            throws IOException {
        RestorePlan plan = RestorePlanner.choose(root, wanted, progress);
        plan.warnings().forEach(warning -> progress.accept("not used: " + warning));
        if (plan.loss() != null) {
            String loss =
                    "changes after %s cannot be restored: %s"
                            .formatted(Instant.ofEpochMilli(plan.recoveryPointMs()), plan.loss());
            if (!acceptLoss) {
                throw new OperatorException(
                        loss
                                + ". Nothing was changed. Use --accept-loss to restore up to that time");
            }
            progress.accept(loss);
        }
        return plan;
    }

    /**
     * Carries out the second half of {@link #run}.
     *
     * @param replicas the directories of stopped replicas, which may have later records
     */
    public Result restore(BackupStore root, RestorePlan plan, List<Path> replicas)
            throws IOException, InterruptedException {
        long generation =
                1 + LogBackup.logs(root).stream().mapToLong(LogId::generation).max().orElse(0);
        Map<TopicPartition, Long> starts = startOffsets(root, plan);
        try (Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-restore")))) {
            RestoreTarget target = new RestoreTarget(admin, config);
            target.begin(partitionCounts(plan));
            try {
                ReplicaTail.Result tail = write(admin, plan, starts, replicas);
                restoreGroupOffsets(admin, plan);
                startGeneration(generation, plan.backup().id());
                target.finish();
                return Result.of(plan, tail);
            } catch (IOException | OperatorException | LogUnavailableException | KafkaException e) {
                throw new OperatorException(
                        "the restore failed: %s. To try again: %s"
                                .formatted(e.getMessage(), TopicDefinition.RETRY_IMPORT_ADVICE),
                        e);
            }
        }
    }

    private ReplicaTail.Result write(
            Admin admin, RestorePlan plan, Map<TopicPartition, Long> starts, List<Path> replicas)
            throws IOException, InterruptedException {
        try (LogWriter writer = new LogWriter(kafka, admin, progress)) {
            writer.startAt(starts);
            progress.accept(
                    "restoring %,d records and %,d rows"
                            .formatted(plan.recordCount(), plan.rowCount()));
            ReplicaTail.Result tail = ReplicaTail.readAll(plan, replicas, writer::append);
            writer.endAt(Offsets.byPartition(plan.endOffsets()));
            writer.writeChangelogs(plan, plan.stores(), config.replicationFactor(), true);
            writer.finish();
            return tail;
        }
    }

    /** The access log is not restored, but must continue after its archived records. */
    private static Map<TopicPartition, Long> startOffsets(BackupStore root, RestorePlan plan)
            throws IOException {
        Map<TopicPartition, Long> starts = new HashMap<>(plan.startOffsets());
        FileArchive archive = new FileArchive(root);
        for (int p = 0; p < partitionCounts(plan).getOrDefault(Topics.ACCESS_LOG, 0); p++) {
            starts.put(
                    new TopicPartition(Topics.ACCESS_LOG.name(), p),
                    archive.end(Topics.ACCESS_LOG.baseName(), p));
        }
        return starts;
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

    private void startGeneration(long generation, LogId source) throws InterruptedException {
        try (BrokerLink broker = new BrokerLink(config)) {
            var _ = broker.createTopics(); // those that are not backed up
        }
        long nowMs = System.currentTimeMillis();
        try (EventLog log = new EventLog(kafka, "cyxcloud-restore", EventLog.Limits.LOW_LATENCY)) {
            for (IntegrityEvent event :
                    List.of(
                            new IntegrityEvent.ReconcileStarted(generation, nowMs),
                            new IntegrityEvent.ReconcileFinished(generation, nowMs))) {
                var _ = log.append(Topics.LOG_INTEGRITY, RecordKeys.ofText("restore"), event).get();
            }
            var _ =
                    log.append(
                                    Topics.LOG_BINDINGS,
                                    RecordKeys.ofText("restore"),
                                    new BindingEvent.LogRestored(source.cluster()))
                            .get();
        } catch (ExecutionException e) {
            throw new LogUnavailableException(String.valueOf(e.getCause()), e);
        }
    }

    /**
     * Topics that are not backed up get the count of the restored topics that they are read with.
     */
    private static Map<Topic<?>, Integer> partitionCounts(RestorePlan plan) {
        Map<String, List<Long>> unknown = new HashMap<>(plan.endOffsets());
        Map<Topic<?>, Integer> counts = new HashMap<>();
        for (Topic<?> topic : Topics.ALL) {
            List<Long> ends = unknown.remove(topic.baseName());
            if (ends == null && topic.partitioning() != Topic.Partitioning.ONE) {
                boolean byObject = topic.partitioning() == Topic.Partitioning.OBJECTS;
                Topic<?> like = byObject ? Topics.OBJECT_COMMANDS : Topics.PLACEMENTS;
                ends = plan.endOffsets().get(like.baseName());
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
