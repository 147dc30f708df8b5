package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.kafka.recovery.core.MergedCopies;
import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import io.cyxcloud.kafka.recovery.core.PartitionCopy.Run;
import io.cyxcloud.kafka.recovery.core.RepairPlan.Piece;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.RecordBatch;

/**
 * What stopped, possibly damaged replicas still have of one partition, which must not be compacted.
 * It changes no file, so it misses the records of a journal that was not replayed. Blocking and not
 * thread-safe.
 */
public final class PartitionRemains {
    private final List<ReplicaFiles> replicas;
    private final LogPartition partition;
    private final List<PartitionScan> scans = new ArrayList<>();
    private final MergedCopies merged;
    private boolean ignoresEpochs;

    /** The first offsets of the batches whose transaction has no commit marker. */
    private final Set<Long> uncommitted = new HashSet<>();

    /** Verifies the partition's files in one or more replicas of the same log. */
    public PartitionRemains(List<Path> directories, TopicPartition name) throws IOException {
        this.replicas = directories.stream().map(ReplicaFiles::new).toList();
        this.partition = new LogPartition(name.topic(), name.partition(), "", false);
        scanAll();
        if (scans.stream()
                .allMatch(scan -> scan.contradictsEpochs() || scan.segments().isEmpty())) {
            ignoresEpochs = true; // no replica has a usable file of epochs
            scanAll();
        }
        this.merged = MergedCopies.of(scans.stream().map(PartitionScan::copy).toList());
        findUncommitted();
    }

    /** Returns whether a replica has a topic with this id, which it stores in two places. */
    public static boolean hasTopic(Path directory, String topic, String id) throws IOException {
        ReplicaFiles files = new ReplicaFiles(directory);
        LogPartition first = new LogPartition(topic, 0, id, false);
        if (CheckpointTable.text(files.directory(first).resolve(ReplicaFiles.TOPIC_ID))
                .contains(id)) {
            return true;
        }
        try {
            PartitionScan log = files.new Scanner().open(LogPartition.CONTROLLER);
            return files.controller().replay(log).image().topics().topicsById().keySet().stream()
                    .anyMatch(known -> known.toString().equals(id));
        } catch (RuntimeException e) { // Kafka rejects a controller's log with gaps in many ways
            return false;
        }
    }

    /**
     * Passes the intact, committed batches that begin at or after an offset to a sink, in order.
     */
    public void read(long from, Consumer<RecordBatch> sink) throws IOException {
        for (Piece piece : merged.pieces()) {
            read(
                    piece,
                    from,
                    batch -> {
                        if (!batch.isControlBatch() && !uncommitted.contains(batch.baseOffset())) {
                            sink.accept(batch);
                        }
                    });
        }
    }

    /** Returns the number of consecutive partitions of a topic in a replica's directory. */
    public static int partitionCount(Path directory, String topic) {
        int count = 0;
        while (Files.isDirectory(directory.resolve(topic + "-" + count))) {
            count++;
        }
        return count;
    }

    /** Returns the topic id in a partition's directory, which may be damaged or empty. */
    public static String topicId(Path directory, TopicPartition name) throws IOException {
        return CheckpointTable.text(
                        directory.resolve(name.toString()).resolve(ReplicaFiles.TOPIC_ID))
                .replaceFirst("(?s).* ", "");
    }

    /** Returns whether a replica has deleted the partition's first records. */
    public boolean isTruncated() {
        return scans.stream().anyMatch(scan -> scan.copy().start() > 0);
    }

    /** Returns the offset after the last intact record. */
    public long end() {
        return merged.end();
    }

    /**
     * Describes the records from an offset on that no replica has intact.
     *
     * @param lost receives the ranges that are known to have existed
     * @param possiblyLost receives the partition's end, if nothing shows that it is complete
     */
    public void findLosses(long from, Consumer<String> lost, Consumer<String> possiblyLost)
            throws IOException {
        long next = from;
        for (Piece piece : merged.pieces()) {
            if (piece.run().first() > next) {
                lost.accept(
                        "%s: offsets %d to %d".formatted(partition, next, piece.run().first() - 1));
            }
            next = Math.max(next, piece.run().end());
        }
        long reached =
                scans.stream()
                        .map(PartitionScan::copy)
                        .map(PartitionCopy::durableEnd)
                        .reduce(merged.end(), Math::max);
        if (reached > next) {
            lost.accept("%s: offsets %d to at least %d".formatted(partition, next, reached - 1));
        } else if (merged.end() < from
                || hasUnreadableEnd()
                || replicas.stream().map(ReplicaFiles::root).allMatch(JournalFile::isLost)) {
            possiblyLost.accept("%s: any records from offset %d on".formatted(partition, next));
        }
    }

    /** A damaged last batch cannot be told from a write that a crash has interrupted. */
    private boolean hasUnreadableEnd() throws IOException {
        AtomicInteger lastBytes = new AtomicInteger();
        if (!merged.pieces().isEmpty()) {
            read(merged.pieces().getLast(), 0, batch -> lastBytes.set(batch.sizeInBytes()));
        }
        List<PartitionScan> longest =
                scans.stream()
                        .filter(scan ->
                                !scan.segments().isEmpty() && scan.copy().end() == merged.end())
                        .toList();
        for (PartitionScan scan : longest) {
            PartitionScan.Segment segment = scan.segments().getLast();
            if (!segment.isIntact()) {
                Path path = PartitionScan.file(scan.directory(), segment.base(), ".log");
                try (BatchFile file = new BatchFile(path)) {
                    RecordBatch last =
                            file.batchAt(Math.max(0, file.sizeBytes() - lastBytes.get()));
                    if (last == null || last.nextOffset() != merged.end()) {
                        return true;
                    }
                } catch (IOException e) {
                    return true;
                }
            }
        }
        return longest.isEmpty();
    }

    private void findUncommitted() throws IOException {
        Map<Long, List<Long>> openByProducer = new HashMap<>();
        long next = 0;
        for (Piece piece : merged.pieces()) {
            if (piece.run().first() > next) {
                openByProducer.clear(); // the gap may have had their abort markers
            }
            next = piece.run().end();
            read(
                    piece,
                    0,
                    batch -> {
                        if (batch.isControlBatch()) {
                            List<Long> ended = openByProducer.remove(batch.producerId());
                            if (ended != null
                                    && ControlRecordType.parse(batch.iterator().next().key())
                                            == ControlRecordType.COMMIT) {
                                ended.forEach(uncommitted::remove);
                            }
                        } else if (batch.isTransactional()) {
                            uncommitted.add(batch.baseOffset());
                            openByProducer
                                    .computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                                    .add(batch.baseOffset());
                        }
                    });
        }
    }

    private void read(Piece piece, long from, Consumer<RecordBatch> sink) throws IOException {
        Run run = piece.run();
        long first = Math.max(from, run.first());
        if (first >= run.end()) {
            return;
        }
        PartitionScan scan = open(replicas.get(piece.source()));
        var _ =
                scan.read(
                        first,
                        batch -> {
                            if (batch.baseOffset() >= first && batch.baseOffset() < run.end()) {
                                sink.accept(batch);
                            }
                            return batch.baseOffset() < run.end();
                        });
        if (!scan.copy().covers(first, run.end())) {
            throw new IOException(scan.directory() + " has changed while it was read");
        }
    }

    private void scanAll() throws IOException {
        scans.clear();
        for (ReplicaFiles replica : replicas) {
            scans.add(open(replica).readFrom(0));
        }
    }

    private PartitionScan open(ReplicaFiles replica) throws IOException {
        // The id selects the replica's record of how far the partition had reached.
        String id =
                topicId(replica.root(), new TopicPartition(partition.topic(), partition.index()));
        PartitionScan scan =
                replica.new Scanner()
                        .open(new LogPartition(partition.topic(), partition.index(), id, false));
        return ignoresEpochs ? scan.ignoringEpochs() : scan;
    }
}
