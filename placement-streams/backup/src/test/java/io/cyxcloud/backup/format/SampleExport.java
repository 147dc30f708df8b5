package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.ManifestChain.Link;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Writes export steps from synthetic records. */
public final class SampleExport {
    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.forEvents(LoggedRecord.class);

    private final BackupStore archive;
    private final ManifestChain chain;
    private final long originMs;

    public SampleExport(BackupStore archive) {
        this(archive, Instant.EPOCH);
    }

    /** Step n is dated n milliseconds after the origin. */
    public SampleExport(BackupStore archive, Instant origin) {
        this.originMs = origin.toEpochMilli();
        this.archive = archive;
        this.chain = new ManifestChain(archive);
    }

    /** Adds a step. Reusing a step number simulates a conflicting writer. */
    public Link add(long number, boolean consistent, List<LoggedRecord> records)
            throws IOException {
        byte[] file = file(CODEC, records);
        String digest = ManifestChain.digest(file);
        Link before = number == 1 ? null : chain.read(number - 1);
        StepManifest manifest =
                new StepManifest(
                        DataFormat.LOG.version(),
                        number,
                        before == null ? "" : before.digest(),
                        originMs + number,
                        "cluster",
                        consistent,
                        StepManifest.recordsName(number, digest),
                        digest,
                        records.size(),
                        before == null ? Map.of() : before.manifest().endOffsets(),
                        ends(before == null ? Map.of() : before.manifest().endOffsets(), records));
        var _ = archive.create(manifest.file(), file);
        return chain.add(manifest);
    }

    /**
     * Adds a checkpoint at an existing step.
     *
     * @param records its records, which begin at the start offsets
     * @param objectRows the rows of partition 0 of the object store
     */
    public static CheckpointManifest addCheckpoint(
            LogBackup backup,
            long step,
            List<LoggedRecord> records,
            List<StateRow> objectRows,
            Map<String, Map<String, List<Long>>> groupOffsets)
            throws IOException {
        Map<String, List<Long>> ends = backup.steps().read(step).manifest().endOffsets();
        Map<TopicPartition, Long> starts = Offsets.byPartition(ends);
        for (LoggedRecord record : records) {
            starts.merge(
                    new TopicPartition(record.topic(), record.partition()),
                    record.offset(),
                    Math::min);
        }
        BackupFile rows = backup.add(step, file(LogBackup.ROWS, objectRows), objectRows.size());
        CheckpointManifest manifest =
                new CheckpointManifest(
                        DataFormat.LOG.version(),
                        step,
                        step,
                        backup.lastCheckpointNumber(),
                        step,
                        step,
                        List.of(new StoreImage("objects", 0, 0, List.of(rows))),
                        Offsets.byTopic(starts),
                        ends,
                        List.of(backup.add(step, file(CODEC, records), records.size())),
                        groupOffsets);
        var _ = backup.add(manifest);
        return manifest;
    }

    private static <T extends Record> byte[] file(AvroCodec<T> codec, List<T> entries) {
        try (ContainerFile<T> container = new ContainerFile<>(codec)) {
            entries.forEach(container::add);
            return container.finish();
        }
    }

    private static Map<String, List<Long>> ends(
            Map<String, List<Long>> before, List<LoggedRecord> records) {
        Map<String, List<Long>> ends = new TreeMap<>();
        before.forEach((topic, offsets) -> ends.put(topic, new ArrayList<>(offsets)));
        for (LoggedRecord record : records) {
            List<Long> offsets = ends.computeIfAbsent(record.topic(), _ -> new ArrayList<>());
            while (offsets.size() <= record.partition()) {
                offsets.add(0L);
            }
            offsets.set(record.partition(), record.offset() + 1);
        }
        return ends;
    }
}
