package io.cyxcloud.server.backup;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.server.backup.ManifestChain.Link;
import io.cyxcloud.server.backup.core.StepManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes export steps from synthetic records. */
public final class SampleExport {
    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.forEvents(LoggedRecord.class);

    private final BackupStore archive;
    private final ManifestChain chain;

    public SampleExport(BackupStore archive) {
        this.archive = archive;
        this.chain = new ManifestChain(archive);
    }

    /** Adds a step. Reusing a step number simulates a conflicting writer. */
    public Link add(long number, boolean consistent, List<LoggedRecord> records)
            throws IOException {
        byte[] file;
        try (ContainerFile<LoggedRecord> container = new ContainerFile<>(CODEC)) {
            for (LoggedRecord record : records) {
                container.add(record);
            }
            file = container.finish();
        }
        String digest = ManifestChain.digest(file);
        Link before = number == 1 ? null : chain.read(number - 1);
        StepManifest manifest =
                new StepManifest(
                        StepManifest.FORMAT,
                        number,
                        before == null ? "" : before.digest(),
                        number,
                        "cluster",
                        consistent,
                        StepManifest.recordsName(number, digest),
                        digest,
                        records.size(),
                        before == null ? 0 : before.manifest().recordsSoFar(),
                        before == null ? Map.of() : before.manifest().endOffsets(),
                        ends(before == null ? Map.of() : before.manifest().endOffsets(), records));
        var _ = archive.create(manifest.file(), file);
        return chain.add(manifest);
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
