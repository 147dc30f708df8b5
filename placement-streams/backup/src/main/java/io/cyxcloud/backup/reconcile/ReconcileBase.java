package io.cyxcloud.backup.reconcile;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.restore.LogWriter;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.CheckpointCut;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;

/**
 * The checkpoint from which the folds continue after a loss, if the log is truncated. It is the
 * newest one whose stores have applied only records that the log still has. Blocking and not
 * thread-safe.
 */
final class ReconcileBase {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final RestorePlan plan;
    private final CheckpointCut cut = new CheckpointCut();
    private final RecordDecoder<StreamEvent> streamEvents;

    private ReconcileBase(LogBackup backup, CheckpointManifest checkpoint) throws IOException {
        this.plan = new RestorePlan(backup, checkpoint, List.of(), List.of(), null);
        int partitionCount =
                plan.endOffsets().getOrDefault(Topics.STREAM_EVENTS.baseName(), List.of()).size();
        this.streamEvents = RecordDecoder.strict(Topics.STREAM_EVENTS, () -> partitionCount);
        for (AggregateKind kind : AggregateKind.values()) {
            for (StoreImage image : images(kind)) {
                backup.readRows(
                        image, (key, value) -> cut.addRow(kind, image.partition(), key, value));
            }
        }
        plan.readRecords(record ->
                streamEvent(record)
                        .ifPresent(event ->
                                cut.addStreamEvent(record.partition(), record.offset(), event)));
    }

    /**
     * Chooses a base and verifies its files.
     *
     * @param sources the partitions of the folds' inputs that are not derived
     * @return empty if the sources are not truncated, so that they can be folded from the beginning
     * @throws OperatorException if no checkpoint fits
     */
    static Optional<ReconcileBase> choose(
            KafkaAccess kafka,
            BackupStore root,
            Collection<TopicPartition> sources,
            Consumer<String> progress)
            throws IOException {
        try (RecordCursor log = RecordCursor.committed(kafka, TIMEOUT)) {
            if (log.areComplete(sources)) {
                return Optional.empty();
            }
        }
        Checkpoints.Loader<ReconcileBase> matching =
                (backup, checkpoint) -> {
                    String name = "checkpoint " + checkpoint.number() + " of log " + backup.id();
                    ReconcileBase base = new ReconcileBase(backup, checkpoint);
                    Optional<String> mismatch = base.mismatch(kafka, sources);
                    if (mismatch.isPresent()) {
                        throw new OperatorException(name + ": " + mismatch.get());
                    }
                    progress.accept("continuing from " + name);
                    return base;
                };
        Optional<ReconcileBase> base =
                Checkpoints.ofAllLogs(root)
                        .load(matching, why -> progress.accept("not used: " + why));
        if (base.isEmpty()) {
            throw new OperatorException(
                    "the log is truncated, and no checkpoint matches the records that remain. Stop"
                            + " the cluster, and run 'cyxcloud recover' with all disks");
        }
        return base;
    }

    CheckpointCut cut() {
        return cut;
    }

    /** Returns why the folds cannot continue from this base; empty if they can. */
    Optional<String> mismatch(KafkaAccess kafka, Collection<TopicPartition> sources) {
        try (RecordCursor log = RecordCursor.committed(kafka, TIMEOUT)) {
            return cut.mismatch(log, sources);
        }
    }

    /**
     * Fills the new derived topics and creates the changelogs. Records that were derived from later
     * commands are left out, because those commands are folded again or are lost.
     *
     * @param derived the names of the derived topics
     */
    void write(LogWriter writer, Collection<String> derived, int replicas)
            throws IOException, InterruptedException {
        Map<TopicPartition, Long> starts = new HashMap<>(plan.startOffsets());
        starts.keySet().removeIf(partition -> !derived.contains(partition.topic()));
        writer.startAt(starts);
        plan.readRecords(record -> {
            if (derived.contains(TopicPrefix.add(record.topic())) && includes(record)) {
                writer.append(record);
            }
        });
        writer.writeChangelogs(
                plan,
                Stream.of(AggregateKind.values()).flatMap(kind -> images(kind).stream()).toList(),
                replicas,
                false);
        writer.finish();
    }

    private boolean includes(LoggedRecord record) {
        Topic<?> commands = DerivedTopics.COMMANDS_BY_EVENTS.get(record.topic());
        if (commands == null) {
            return streamEvent(record)
                    .map(event -> cut.includes(record.partition(), record.offset(), event))
                    .orElse(true);
        }
        Headers headers = record.toConsumerRecord().headers();
        long source = EventIds.sourceOffset(headers);
        return source >= 0 && cut.hasApplied(commands, EventIds.sourcePartition(headers), source);
    }

    private Optional<StreamEvent> streamEvent(LoggedRecord record) {
        return record.topic().equals(Topics.STREAM_EVENTS.baseName())
                ? record.read(streamEvents)
                : Optional.empty();
    }

    private List<StoreImage> images(AggregateKind kind) {
        return plan.stores().stream()
                .filter(image -> kind.isReplayable() && image.store().equals(kind.store()))
                .toList();
    }
}
