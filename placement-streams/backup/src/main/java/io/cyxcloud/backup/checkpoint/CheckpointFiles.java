package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.checkpoint.ImageBatch.Task;
import io.cyxcloud.backup.checkpoint.ImageBatch.Written;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.runtime.RecordAnchor;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.repair.streams.RepairTopology;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Writes the data files of one checkpoint. Blocking and not thread-safe. */
final class CheckpointFiles implements AutoCloseable {
    private final CheckpointContext context;
    private final LogBackup backup;
    private final TruncatedTopics topics;
    private final StepManifest step;
    private final Cuts cuts;
    private final Progress progress;
    private final LogReader reader;
    private final Map<TopicPartition, RecordAnchor> anchors = new HashMap<>();
    private Set<BackupFile> verified = Set.of();

    /** Prepares a checkpoint whose step was written after the cuts were taken. */
    CheckpointFiles(
            CheckpointContext context,
            LogBackup backup,
            TruncatedTopics topics,
            StepManifest step,
            Cuts cuts,
            Progress progress) {
        this.context = context;
        this.backup = backup;
        this.topics = topics;
        this.step = step;
        this.cuts = cuts;
        this.progress = progress;
        this.reader = LogExport.reader(context.kafka());
    }

    /**
     * Writes the files, and returns a manifest that is not yet stored.
     *
     * @param parent the checkpoint that was the newest before the step; null if there was none
     * @param base the {@link BaseImages}
     * @param archived the offset after the last archived record of each partition
     * @throws OperatorException if the log lacks a record that the stores have applied
     */
    CheckpointManifest write(
            @Nullable CheckpointManifest parent,
            ImageWriter.Mode mode,
            Map<TopicPartition, StoreImage> base,
            Map<TopicPartition, Long> archived)
            throws IOException, InterruptedException {
        List<StoreImage> images = writeImages(parent, base, mode);
        Map<TopicPartition, Long> ends = Offsets.byPartition(step.endOffsets());
        Map<TopicPartition, Long> starts = startOffsets(archived, ends);
        Map<String, Map<String, List<Long>>> groups = new HashMap<>();
        cuts.groups().forEach((group, offsets) -> groups.put(group, Offsets.byTopic(offsets)));
        return new CheckpointManifest(
                DataFormat.LOG.version(),
                step.number(),
                cuts.createdMs(),
                parent == null ? 0 : parent.number(),
                parent == null || images.stream().allMatch(image -> image.unerased().isEmpty())
                        ? cuts.createdMs()
                        : parent.erasedMs(),
                step.number(),
                images,
                Offsets.byTopic(starts),
                step.endOffsets(),
                writeRecords(starts, ends),
                groups);
    }

    /** Returns the files that other instances have read back during {@link #write}. */
    Set<BackupFile> verified() {
        return verified;
    }

    @Override
    public void close() {
        reader.close();
    }

    private List<StoreImage> writeImages(
            @Nullable CheckpointManifest parent,
            Map<TopicPartition, StoreImage> base,
            ImageWriter.Mode mode)
            throws IOException, InterruptedException {
        var batch = new ImageBatch(backup, step.number(), mode, context.imageResources());
        var collector = new ImageCollector(batch, parent, progress);
        List<Written> images =
                collector.collect(
                        tasks(base),
                        context.isOwn().or(cut -> cut.store().equals(RepairTopology.REPAIR_STORE)),
                        context::openChannel,
                        ImageCollector.WAIT_MIN);
        verified = collector.verified();
        for (AggregateKind kind : TruncatedTopics.stores()) {
            for (Written one : images) {
                if (one.image().store().equals(kind.store())) {
                    one.positions().forEach(row -> addAnchor(kind, one.image().partition(), row));
                }
            }
        }
        return images.stream().map(Written::image).toList();
    }

    private List<Task> tasks(Map<TopicPartition, StoreImage> base) throws InterruptedException {
        List<Task> tasks = new ArrayList<>();
        for (AggregateKind kind : TruncatedTopics.stores()) {
            for (TopicPartition changelog : topics.changelogOf(kind)) {
                StoreImage before = Objects.requireNonNull(base.get(changelog));
                long cut = Objects.requireNonNull(cuts.changelogs().get(changelog));
                tasks.add(new Task(before, changelog, cut));
            }
        }
        // The repair changelog is compacted, so it is complete from its beginning.
        for (var first : topics.offsets().startOffsets(cuts.repairs().keySet()).entrySet()) {
            TopicPartition changelog = first.getKey();
            long cut = Math.max(first.getValue(), cuts.repairs().getOrDefault(changelog, 0L));
            StoreImage empty =
                    new StoreImage(
                            RepairTopology.REPAIR_STORE,
                            changelog.partition(),
                            first.getValue(),
                            List.of());
            tasks.add(new Task(empty, changelog, cut));
        }
        return tasks;
    }

    private void addAnchor(AggregateKind kind, int partition, Change row) {
        byte[] key = row.key();
        if (key.length != 2 || row.value() == null) {
            return;
        }
        for (int source = 0; source < kind.inputs().size(); source++) {
            if (Arrays.equals(key, StoreKeys.position(source).get())) {
                ByteBuffer value = ByteBuffer.wrap(row.value());
                anchors.put(
                        new TopicPartition(kind.inputs().get(source), partition),
                        new RecordAnchor(value.getLong(), value.getInt()));
            }
        }
    }

    private Map<TopicPartition, Long> startOffsets(
            Map<TopicPartition, Long> archived, Map<TopicPartition, Long> ends)
            throws InterruptedException {
        Map<TopicPartition, List<Long>> needed = new HashMap<>();
        BiConsumer<TopicPartition, Long> need =
                (partition, offset) ->
                        needed.computeIfAbsent(partition, _ -> new ArrayList<>()).add(offset);
        ends.forEach(need);
        for (AggregateKind kind : TruncatedTopics.stores()) {
            for (TopicPartition changelog : topics.changelogOf(kind)) {
                int index = changelog.partition();
                for (String input : kind.inputs()) {
                    TopicPartition source = new TopicPartition(input, index);
                    RecordAnchor anchor = anchors.get(source);
                    need.accept(source, anchor == null ? 0 : anchor.offset());
                    if (anchor == null && kind.repliesToCommands()) {
                        // An empty store finds in the last event what it must not emit again.
                        need.accept(
                                new TopicPartition(kind.outputs().getFirst().name(), index), 0L);
                    }
                }
            }
        }
        Map<TopicPartition, Long> repair =
                cuts.groups().getOrDefault(RepairService.APPLICATION_ID, Map.of());
        for (Topic<?> input : List.of(Topics.CHUNK_EVENTS, Topics.REPAIR_EVENTS)) {
            topics.of(input).forEach(p -> need.accept(p, repair.getOrDefault(p, 0L)));
        }
        TopicPartition maps = topics.of(Topics.CLUSTER_MAP).getFirst();
        need.accept(maps, lastMap(maps, ends.getOrDefault(maps, 0L)));
        RecordAnchor identity = anchors.get(topics.of(Topics.IDENTITY_COMMANDS).getFirst());
        if (identity != null) {
            TopicPartition events = topics.of(Topics.IDENTITY_EVENTS).getFirst();
            long end = ends.getOrDefault(events, 0L);
            need.accept(
                    events,
                    new IdentityStart(identity.offset()).find(context.kafka(), events, end));
        }

        Map<TopicPartition, Long> starts = topics.offsets().startOffsets(ends.keySet());
        starts.replaceAll((partition, beginning) ->
                KeptCheckpoints.startOffset(
                        beginning,
                        archived.getOrDefault(partition, 0L),
                        needed.getOrDefault(partition, List.of(0L))));
        return starts;
    }

    private long lastMap(TopicPartition maps, long end) {
        RecordDecoder<?> decoder = RecordDecoder.strict(Topics.CLUSTER_MAP);
        try (RecordCursor cursor =
                RecordCursor.committed(context.kafka(), Duration.ofSeconds(30))) {
            var _ = cursor.open(maps);
            var last =
                    cursor.last(end, record -> decoder.classify(record) instanceof Decoded.Valid);
            return last == null ? 0 : last.offset();
        }
    }

    /** Copies a range of the log, and checks that it has every anchor. */
    private List<BackupFile> writeRecords(
            Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends)
            throws IOException, InterruptedException {
        Map<TopicPartition, RecordAnchor> missing = new HashMap<>(anchors);
        LogReader.Sink found =
                record ->
                        missing.remove(
                                new TopicPartition(record.topic(), record.partition()),
                                RecordAnchor.of(record.offset(), record.key(), record.value()));
        reader.seek(starts);
        List<BackupFile> files =
                DataFiles.copy(reader, ends, backup, step.number(), found, progress);
        if (!missing.isEmpty()) {
            var lost = missing.entrySet().iterator().next();
            throw new OperatorException(
                    LogEvidence.replaced(lost.getKey(), lost.getValue())
                            + ": run 'cyxcloud recover'");
        }
        return files;
    }
}
