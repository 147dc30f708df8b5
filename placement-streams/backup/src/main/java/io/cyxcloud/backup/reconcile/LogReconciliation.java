package io.cyxcloud.backup.reconcile;

import static io.cyxcloud.placement.server.PlacementService.applicationId;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.restore.LogWriter;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileStarted;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.CheckpointCut;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.integrity.LostPlacements;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.log.PartitionLeaders;
import io.cyxcloud.runtime.log.TopicDefinition;
import io.cyxcloud.runtime.process.StartupWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Makes all metadata a function of the log again, after the log lost records.
 *
 * <p>It pauses the metadata instances, replaces the derived topics and changelogs, and lets the
 * instances fold the source topics again: from their beginning, or from a checkpoint if they are
 * truncated. It deletes no source record and no shard, so it can be repeated after an interruption
 * at any step. Blocking; for one thread.
 */
public final class LogReconciliation implements AutoCloseable {

    /** A wait fails after this long without progress. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    private static final String STALL_HINT =
            "check that the metadata instances are running and read their logs; 'cyxcloud status'"
                    + " shows whether this command must run again";

    private final KafkaAccess kafka;
    private final Consumer<String> progress;
    private final StartupWatch watch;
    private final Admin admin;

    /**
     * Connects on demand.
     *
     * @param progress receives a line for each step, and every few seconds during a wait
     */
    public LogReconciliation(CyxConfig.Kafka config, Consumer<String> progress) {
        this.kafka = BrokerLink.access(config);
        this.progress = progress;
        this.watch = new StartupWatch(STALL_TIMEOUT, STALL_HINT, progress);
        this.admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-reconcile")));
    }

    /** Reads the current state. */
    public IntegrityState state() {
        return IntegrityView.read(kafka);
    }

    /**
     * Starts a new generation. The instances begin to rebuild when this returns.
     *
     * @param backup the cluster's backup, which is read only if the log is truncated
     * @throws OperatorException if no checkpoint fits, an instance does not pause, or another
     *     reconciliation started
     * @throws IOException if the backup is needed and cannot be read now
     * @throws LogUnavailableException if the brokers do not respond or deny a request
     */
    public void run(BackupStore backup) throws IOException, InterruptedException {
        Set<TopicPartition> inputs = PartitionLeaders.awaitEndOffsets(admin, inputs()).keySet();
        Optional<ReconcileBase> base = ReconcileBase.choose(kafka, backup, inputs, progress);
        long generation = state().generation() + 1;
        long startedOffset = integrityEnd();
        append(new ReconcileStarted(generation, System.currentTimeMillis()));
        await("metadata threads have not paused yet", this::memberCount);
        fenceProducers();
        if (state().generation() != generation) {
            throw new OperatorException("another 'cyxcloud recover' has taken over");
        }
        truncateIncidents(startedOffset);
        if (base.isEmpty() || base.get().mismatch(kafka, inputs).isPresent()) {
            // The log may have been truncated before the instances paused.
            base = ReconcileBase.choose(kafka, backup, inputs, progress);
        }
        restorePlacements(base.map(ReconcileBase::cut).orElseGet(CheckpointCut::new));
        progress.accept("replacing the derived topics");
        replaceDerivedTopics();
        if (base.isPresent()) {
            try (LogWriter writer = new LogWriter(kafka, admin, progress)) {
                int replicas = partitions(Topics.PLACEMENTS).getFirst().replicas().size();
                base.get().write(writer, DerivedTopics.names(applicationId()), replicas);
            }
        }
        long recoveredMs = System.currentTimeMillis();
        LogWriter.appendFences(kafka, recoveredMs);
        append(LogWriter.finished(admin, generation, recoveredMs));
    }

    /**
     * Waits until the instances have folded the commands and placements that the log has now.
     *
     * @throws OperatorException if they make no progress for two minutes
     */
    public void awaitRebuild() throws InterruptedException {
        Map<TopicPartition, Long> endOffsets = PartitionLeaders.awaitEndOffsets(admin, sources());
        await(
                "records are still to be folded",
                () -> {
                    Map<TopicPartition, OffsetAndMetadata> committed = committedOffsets();
                    return endOffsets.entrySet().stream()
                            .mapToLong(end -> {
                                OffsetAndMetadata at = committed.get(end.getKey());
                                return Math.max(0, end.getValue() - (at == null ? 0 : at.offset()));
                            })
                            .sum();
                });
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }

    /**
     * The chunk changelog may be the last record of some placements, and is about to be deleted.
     */
    private void restorePlacements(CheckpointCut base) throws InterruptedException {
        String changelog = DerivedTopics.changelog(applicationId(), AggregateKind.CHUNKS.store());
        if (!AdminFutures.get(admin.listTopics().names()).contains(changelog)) {
            return; // an interrupted run has already passed this step
        }
        Set<TopicPartition> partitions =
                PartitionLeaders.awaitEndOffsets(admin, List.of(changelog)).keySet();
        for (TopicPartition partition : partitions) {
            progress.accept("comparing " + partition + " with the placements");
            List<ChunkPlaced> lost = LostPlacements.find(kafka, partition, partitions.size(), base);
            if (!lost.isEmpty()) {
                LogWriter.appendEvents(
                        kafka,
                        Topics.PLACEMENTS,
                        lost,
                        placed -> RecordKeys.ofStream(placed.chunk().stream()));
                progress.accept("restored %,d lost placements".formatted(lost.size()));
            }
        }
    }

    private void replaceDerivedTopics() throws InterruptedException {
        Set<String> existing = AdminFutures.get(admin.listTopics().names());
        List<String> names = DerivedTopics.names(applicationId());
        List<String> derived = names.stream().filter(existing::contains).toList();
        AdminFutures.get(admin.deleteTopics(derived).all());
        await(
                "topics are not deleted yet",
                () ->
                        AdminFutures.get(admin.listTopics().names()).stream()
                                .filter(derived::contains)
                                .count());
        if (groupExists()) { // the folds ignore committed offsets, but progress is read from them
            Set<TopicPartition> sources =
                    PartitionLeaders.awaitEndOffsets(admin, sources()).keySet();
            AdminFutures.get(admin.deleteConsumerGroupOffsets(applicationId(), sources).all());
        }
        List<NewTopic> empty = new ArrayList<>();
        for (Topic<?> topic : Topics.ALL) {
            if (names.contains(topic.name())) {
                empty.add(newTopicMatchingSource(topic));
            }
        }
        AdminFutures.get(admin.createTopics(empty).all());
        var _ =
                PartitionLeaders.awaitEndOffsets(
                        admin, empty.stream().map(NewTopic::name).toList());
    }

    /** The operator's configuration may differ from the one that the cluster was created with. */
    private NewTopic newTopicMatchingSource(Topic<?> derived) throws InterruptedException {
        List<TopicPartitionInfo> partitions =
                partitions(
                        derived.equals(Topics.OBJECT_EVENTS)
                                ? Topics.WITH_INITIAL_COUNT
                                : DerivedTopics.COMMANDS_BY_EVENTS.getOrDefault(
                                        derived.baseName(), Topics.PLACEMENTS));
        int replicas = partitions.getFirst().replicas().size();
        return new NewTopic(derived.name(), partitions.size(), (short) replicas)
                .configs(TopicDefinition.settings(derived, replicas));
    }

    private List<TopicPartitionInfo> partitions(Topic<?> topic) throws InterruptedException {
        return AdminFutures.get(admin.describeTopics(List.of(topic.name())).allTopicNames())
                .values()
                .iterator()
                .next()
                .partitions();
    }

    /** An instance that was suspended must not write its old state when it resumes. */
    private void fenceProducers() throws InterruptedException {
        List<String> ids =
                AdminFutures.get(admin.listTransactions().all()).stream()
                        .map(TransactionListing::transactionalId)
                        .filter(id -> id.startsWith(applicationId() + "-"))
                        .toList();
        if (!ids.isEmpty()) {
            AdminFutures.get(admin.fenceProducers(ids).all());
        }
    }

    private long memberCount() throws InterruptedException {
        return groupExists()
                ? AdminFutures.get(admin.describeConsumerGroups(List.of(applicationId())).all())
                        .values()
                        .stream()
                        .mapToLong(group -> group.members().size())
                        .sum()
                : 0;
    }

    private boolean groupExists() throws InterruptedException {
        return AdminFutures.get(admin.listGroups().all()).stream()
                .map(GroupListing::groupId)
                .anyMatch(applicationId()::equals);
    }

    private Map<TopicPartition, OffsetAndMetadata> committedOffsets() throws InterruptedException {
        return AdminFutures.get(
                admin.listConsumerGroupOffsets(applicationId()).partitionsToOffsetAndMetadata());
    }

    /** Returns the inputs of the folds that a reconciliation keeps. */
    private static Collection<String> inputs() {
        return Stream.of(AggregateKind.values())
                .filter(AggregateKind::isReplayable)
                .flatMap(kind -> kind.inputs().stream())
                .filter(name -> !name.equals(Topics.STREAM_EVENTS.name()))
                .toList();
    }

    static Collection<String> sources() {
        return Topics.ALL.stream().map(Topic::name).filter(Topics::hasReferencedOffsets).toList();
    }

    private long integrityEnd() throws InterruptedException {
        return Collections.max(
                PartitionLeaders.awaitEndOffsets(admin, List.of(Topics.LOG_INTEGRITY.name()))
                        .values());
    }

    /** Bounds the topic. The new generation's first record is at or after the given offset. */
    private void truncateIncidents(long startedOffset) throws InterruptedException {
        long before = startedOffset - IntegrityState.RECORDS_KEPT;
        if (before > 0) {
            TopicPartition partition = new TopicPartition(Topics.LOG_INTEGRITY.name(), 0);
            AdminFutures.get(
                    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before)))
                            .all());
        }
    }

    private void append(IntegrityEvent event) throws InterruptedException {
        LogWriter.appendEvents(
                kafka, Topics.LOG_INTEGRITY, List.of(event), _ -> RecordKeys.ofText("reconcile"));
    }

    private interface Remaining {
        long count() throws InterruptedException;
    }

    private void await(String description, Remaining remaining) throws InterruptedException {
        watch.await(() -> {
            long count = remaining.count();
            return count == 0
                    ? Optional.empty()
                    : Optional.of("%,d %s".formatted(count, description));
        });
    }
}
