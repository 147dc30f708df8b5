package io.cyxcloud.infra.archive;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.infra.archive.CutChain.Link;
import io.cyxcloud.infra.archive.core.Cut;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes export steps from synthetic records.
 */
public final class SampleExport {
    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.ofEvents(LoggedRecord.class);

    private final Archive archive;
    private final CutChain chain;

    public SampleExport(Archive archive) {
        this.archive = archive;
        this.chain = new CutChain(archive);
    }

    /**
 * Adds a step. Reusing a step number simulates a conflicting writer.
 */
    public Link add(long number, boolean whole, List<LoggedRecord> records) throws IOException {
        byte[] file;
        try (ContainerFile<LoggedRecord> container = new ContainerFile<>(CODEC)) {
            for (LoggedRecord record : records) {
                container.add(record);
            }
            file = container.finish();
        }
        String digest = CutChain.digest(file);
        Link before = number == 1 ? null : chain.read(number - 1);
        Cut cut =
                new Cut(
                        Cut.FORMAT,
                        number,
                        before == null ? "" : before.digest(),
                        number,
                        "cluster",
                        whole,
                        Cut.records(number, digest),
                        digest,
                        records.size(),
                        before == null ? 0 : before.cut().recordsSoFar(),
                        ends(before == null ? Map.of() : before.cut().ends(), records));
        var _ = archive.create(cut.file(), file);
        return chain.add(cut);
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
