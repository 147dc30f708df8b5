package io.cyxcloud.kafka.recovery;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.kafka.recovery.PartitionScan.Segment;
import io.cyxcloud.kafka.recovery.core.PartitionCopy.Run;
import io.cyxcloud.kafka.recovery.core.RepairPlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Rewrites the files of one partition. New segments are complete and synced before an old one is
 * cut, so a crash at any point loses no intact record. The broker must not run. Blocking; not
 * thread-safe.
 */
final class PartitionRepair {
    private static final long SEGMENT_BYTES_MAX = 64L << 20;

    /** Kafka deletes files with this suffix when it starts. */
    private static final String STAGED = ".log.cleaned";

    private final PartitionScan scan;
    private final RepairPlan plan;
    private final List<ReplicaSource> sources;
    private final TreeSet<Long> staged = new TreeSet<>();

    /** Takes the sources in the order of the plan's copies. */
    PartitionRepair(PartitionScan scan, RepairPlan plan, List<ReplicaSource> sources) {
        this.scan = scan;
        this.plan = plan;
        this.sources = sources;
    }

    /** Makes the segments match the plan. {@link #rebuildDerivedFiles} must follow. */
    void run() throws IOException {
        DurableFiles.createDirectories(scan.directory());
        List<Segment> kept =
                scan.segments().stream()
                        .filter(one ->
                                one.intactEnd() > Math.max(one.base(), plan.start())
                                        && one.intactEnd() <= plan.end()
                                        && plan.keeps(one.base(), one.intactEnd()))
                        .toList();
        try {
            long next = plan.start();
            for (Segment segment : kept) {
                var _ = stage(next, segment.base());
                next = segment.intactEnd();
            }
            // Without a record at the end, only the name of a segment holds the end offset.
            if (stage(next, plan.end()) < plan.end()
                    || plan.pieces().isEmpty()
                    || plan.pieces().getLast().run().epoch() == Run.UNKNOWN_EPOCH) {
                create(plan.end()).close();
            }
            install(kept);
        } finally {
            for (long base : staged) {
                Files.deleteIfExists(file(base, STAGED));
            }
        }
    }

    private void install(List<Segment> kept) throws IOException {
        writeEpochs(scan.directory(), plan.pieces().stream().map(RepairPlan.Piece::run).toList());
        // A segment ends where the next begins, so the later ones must exist first.
        for (long base : staged.reversed()) {
            deleteIndexes(scan.directory(), base);
            DurableFiles.move(file(base, STAGED), file(base, ".log"));
        }
        for (Segment segment : scan.segments()) {
            if (!kept.contains(segment) && !staged.contains(segment.base())) {
                deleteIndexes(scan.directory(), segment.base());
                Files.deleteIfExists(file(segment.base(), ".log"));
            } else if (kept.contains(segment) && !segment.isIntact()) {
                deleteIndexes(scan.directory(), segment.base());
                try (FileChannel log =
                        FileChannel.open(file(segment.base(), ".log"), StandardOpenOption.WRITE)) {
                    log.truncate(segment.intactBytes()).force(true);
                }
            }
        }
        DurableFiles.sync(scan.directory());
    }

    /** Copies a range into new segments, and returns the offset after its last batch. */
    private long stage(long from, long to) throws IOException {
        if (from >= to) {
            return from;
        }
        long next = from;
        FileChannel out = create(from);
        try {
            for (RepairPlan.Piece piece : plan.between(from, to)) {
                for (long offset = piece.run().first(); offset < piece.run().end(); ) {
                    var read =
                            sources.get(piece.source())
                                    .read(
                                            scan.partition(),
                                            new Run(
                                                    offset,
                                                    piece.run().end(),
                                                    piece.run().epoch()));
                    int position = 0;
                    for (RecordBatch batch :
                            MemoryRecords.readableRecords(ByteBuffer.wrap(read.bytes()))
                                    .batches()) {
                        batch.ensureValid();
                        if (startsSegment(batch, next, out.position())) {
                            out.close();
                            if (batch.baseOffset() < from) { // the log starts within this batch
                                Files.delete(file(staged.removeLast(), STAGED));
                            }
                            out = create(batch.baseOffset());
                        }
                        Utils.writeFully(
                                out, ByteBuffer.wrap(read.bytes(), position, batch.sizeInBytes()));
                        position += batch.sizeInBytes();
                        next = batch.nextOffset();
                    }
                    offset = read.nextOffset();
                }
            }
        } finally {
            out.close();
        }
        return next;
    }

    private boolean startsSegment(RecordBatch batch, long expectedOffset, long segmentBytes) {
        return batch.baseOffset() < expectedOffset
                || segmentBytes >= SEGMENT_BYTES_MAX
                || batch.lastOffset() - staged.last() > Integer.MAX_VALUE
                // a scan takes a gap before the last batch for damage
                || (batch.baseOffset() > expectedOffset && batch.nextOffset() == plan.end());
    }

    private FileChannel create(long base) throws IOException {
        staged.add(base);
        return FileChannel.open(
                file(base, STAGED),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
    }

    private Path file(long base, String suffix) {
        return PartitionScan.file(scan.directory(), base, suffix);
    }

    /**
     * Has Kafka rebuild wrong indexes, and replaces a file of epochs that is malformed or begins
     * after the log. Kafka 4.2.2 trims that file as soon as records are deleted, but a crash brings
     * the records back. A follower without their epoch would discard them, and reuse their offsets.
     *
     * @param start the log start offset that Kafka will load
     */
    static void rebuildDerivedFiles(PartitionScan intact, long start) throws IOException {
        for (Segment segment : intact.segments()) {
            if (!segment.hasIntactIndexes()) {
                deleteIndexes(intact.directory(), segment.base());
            }
        }
        rebuildEpochs(intact, start);
    }

    static void rebuildEpochs(PartitionScan intact, long start) throws IOException {
        Path epochs = intact.directory().resolve(PartitionScan.EPOCHS);
        if (intact.lacksEpochAt(start)) {
            writeEpochs(intact.directory(), intact.copy().runs());
        } else {
            CheckpointTable.write(epochs, CheckpointTable.read(epochs));
        }
    }

    static void writeEpochs(Path directory, List<Run> runs) throws IOException {
        Map<String, Long> epochs = new LinkedHashMap<>();
        for (Run run : runs) {
            if (run.epoch() != Run.UNKNOWN_EPOCH) {
                epochs.putIfAbsent(String.valueOf(run.epoch()), run.first());
            }
        }
        CheckpointTable.write(directory.resolve(PartitionScan.EPOCHS), epochs);
    }

    private static void deleteIndexes(Path directory, long base) throws IOException {
        for (String suffix : SegmentIndexes.SUFFIXES) {
            Files.deleteIfExists(PartitionScan.file(directory, base, suffix));
        }
    }
}
