package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.FileArchive.DamagedFileException;
import io.cyxcloud.backup.archive.core.BaselineIndex;
import io.cyxcloud.backup.archive.core.SegmentIndex;
import io.cyxcloud.backup.archive.core.SegmentIndex.Slice;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A listing of one partition's segments and baselines. Methods block. Thread-safe. */
record PartitionFiles(
        FileArchive files,
        Topic<?> topic,
        int partition,
        SegmentIndex segments,
        BaselineIndex baselines) {
    /** Receives the records of one file at a time, as they are stored. */
    interface Sink {
        void accept(List<LoggedRecord> records) throws IOException, InterruptedException;
    }

    /** Lists the segments first, so that another leader's work in between looks like no gap. */
    static PartitionFiles list(FileArchive files, Topic<?> topic, int partition)
            throws IOException {
        SegmentIndex segments = files.list(FileArchive.directory(topic.baseName(), partition));
        return new PartitionFiles(
                files, topic, partition, segments, files.listBaselines(topic, partition));
    }

    String directory() {
        return FileArchive.directory(topic.baseName(), partition);
    }

    String baselineDirectory(long end) {
        return FileArchive.baselineDirectory(topic, partition, end);
    }

    /** Returns the newest complete baseline, or one that ends at offset 0. */
    Baseline baseline() {
        return baselines.newest().orElse(new Baseline(0, 0));
    }

    /** Returns whether records before the first segment are missing from the baseline. */
    boolean hasLostBeginning() {
        return segments.start() > baseline().end();
    }

    /** Returns whether deleted segments are only in baselines from after a time, Unix ms. */
    boolean hasReplacedSince(long atMs) {
        return segments.start() > 0
                && baselines.endsBefore(Long.MAX_VALUE).stream()
                        .filter(end -> end >= segments.start())
                        .allMatch(end -> baselines.coveredMs(end).orElse(Long.MAX_VALUE) > atMs);
    }

    void readBaseline(Sink sink) throws IOException, InterruptedException {
        long end = baseline().end();
        read(baselineDirectory(end), baselines.files(end).slices(0, end), sink);
    }

    /** Reads the segments from the baseline's end to before an offset. */
    void readSegments(long to, Sink sink) throws IOException, InterruptedException {
        read(directory(), segments.slices(baseline().end(), to), sink);
    }

    private void read(String directory, List<Slice> slices, Sink sink)
            throws IOException, InterruptedException {
        for (Slice slice : slices) {
            List<LoggedRecord> records = new ArrayList<>();
            ContainerFile.read(content(directory, slice), LogArchive.RECORDS, records::add);
            records.removeIf(record -> record.offset() < slice.from());
            records.removeIf(record -> record.offset() >= slice.to());
            sink.accept(records);
        }
    }

    private byte[] content(String directory, Slice slice) throws IOException {
        String name = directory + slice.file();
        try {
            return files.read(directory, slice)
                    .orElseThrow(() -> new IOException(name + " was deleted by another leader"))
                    .file()
                    .toArray();
        } catch (OperatorException | DamagedFileException e) {
            throw new LostFileException(e);
        }
    }

    /** A file exists, but can never be read again. */
    static final class LostFileException extends IOException {
        private static final long serialVersionUID = 1;

        LostFileException(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }

    @Override
    public String toString() {
        return topic.name() + "-" + partition;
    }
}
