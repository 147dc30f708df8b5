package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import io.cyxcloud.kafka.recovery.core.PartitionCopy.Run;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the files of a partition, which changes nothing. Unlike Kafka's recovery, it
 * continues after damage, and it checks the offsets and leader epochs that no checksum covers. If
 * the broker runs, a write in progress may look like damage. Blocking; not thread-safe.
 */
final class PartitionScan {
    static final String EPOCHS = "leader-epoch-checkpoint";
    private static final Pattern SEGMENT_FILE =
            Pattern.compile("(00\\d{18})\\.(log|index|log\\.swap)");

    /**
     * A segment file, and its prefix before the first damage.
     *
     * @param limit the base offset of the next segment
     * @param intactEnd the offset after the prefix
     */
    record Segment(
            long base,
            long limit,
            long intactBytes,
            long intactEnd,
            boolean isIntact,
            boolean hasIntactIndexes) {}

    private final Path directory;
    private final LogPartition partition;
    private final boolean isClosed;
    private final long start;
    private final TreeSet<Long> bases = new TreeSet<>();
    private final TreeMap<Long, Integer> epochs = new TreeMap<>();
    private final SegmentIndexes.Transactions transactions = new SegmentIndexes.Transactions();
    private final List<Segment> segments = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private long durableEnd;
    private long end;
    private int lastEpoch;
    private boolean contradictsEpochs;
    private boolean ignoresEpochs;

    /**
     * Lists the segments.
     *
     * @param start the checkpointed log start offset
     * @param durableEnd a checkpointed offset that the log had reached
     * @param isClosed whether the broker has stopped cleanly
     */
    PartitionScan(
            Path directory, LogPartition partition, long start, long durableEnd, boolean isClosed)
            throws IOException {
        this.directory = directory;
        this.partition = partition;
        this.durableEnd = durableEnd;
        this.isClosed = isClosed;
        Set<String> names = names(directory);
        // A compaction that is replacing segments has renamed some of their files.
        boolean isSwapping = names.stream().anyMatch(name -> name.endsWith(".swap"));
        long first = Long.MAX_VALUE;
        for (String name : names) {
            Matcher file = SEGMENT_FILE.matcher(name);
            if (file.matches()) {
                long base = Long.parseLong(file.group(1));
                if (name.endsWith(".log")
                        || (!isSwapping && !names.contains(file.group(1) + ".log.deleted"))) {
                    bases.add(base); // an index without its segment shows that one is missing
                }
                if (isSwapping || bases.contains(base)) {
                    first = Math.min(first, base);
                }
            }
        }
        this.start =
                bases.isEmpty() || partition.equals(LogPartition.CONTROLLER)
                        ? start
                        : Math.max(start, first);
        if (isSwapping && !bases.isEmpty()) {
            cover(first, bases.first(), Run.UNKNOWN_EPOCH);
        }
        Map<String, Long> rows = CheckpointTable.read(directory.resolve(EPOCHS));
        // Kafka drops the last entry too, once all records of a partition are deleted.
        ignoresEpochs = rows.isEmpty() && CheckpointTable.hasNoRows(directory.resolve(EPOCHS));
        if (rows.keySet().stream().noneMatch(epoch -> epoch.contains(" "))) {
            rows.forEach((epoch, offset) -> epochs.put(offset, Integer.valueOf(epoch)));
        }
    }

    static Path file(Path directory, long base, String suffix) {
        String digits = Long.toString(base);
        return directory.resolve("0".repeat(20 - digits.length()) + digits + suffix);
    }

    /** Returns the sorted entries of a directory; none if it is missing. */
    static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (NoSuchFileException | NotDirectoryException e) {
            return new TreeSet<>();
        }
    }

    /** Reads all segments from the one with an offset. Call it or {@link #read} once. */
    PartitionScan readFrom(long offset) throws IOException {
        return read(offset, _ -> true);
    }

    /** Passes the intact batches of those segments to a visitor, until that returns false. */
    PartitionScan read(long offset, Predicate<RecordBatch> visitor) throws IOException {
        for (long base : bases.tailSet(Objects.requireNonNullElse(bases.floor(offset), 0L))) {
            if (!new SegmentPass(base, visitor).run()) {
                break;
            }
        }
        return this;
    }

    PartitionCopy copy() {
        // A start beyond the end is a wrong digit, and would make Kafka delete every segment.
        boolean isPossible =
                bases.isEmpty()
                        || start <= Math.max(end, durableEnd)
                        || partition.equals(LogPartition.CONTROLLER);
        return new PartitionCopy(isPossible ? start : bases.first(), end, durableEnd, runs);
    }

    Path directory() {
        return directory;
    }

    LogPartition partition() {
        return partition;
    }

    List<Segment> segments() {
        return List.copyOf(segments);
    }

    /** Returns whether records are missing, other than by a write that a crash interrupted. */
    boolean hasLostRecords() {
        PartitionCopy copy = copy();
        return copy.hasLostTail() || !copy.covers(copy.start(), end);
    }

    /** Returns whether the file of epochs is malformed, or begins after an offset. */
    boolean lacksEpochAt(long offset) {
        return epochs.floorKey(offset) == null;
    }

    /** Returns whether a batch was rejected for which the file of epochs may be to blame. */
    boolean contradictsEpochs() {
        return contradictsEpochs;
    }

    /**
     * Makes the scan trust the batches' epochs, which the file of epochs must otherwise confirm.
     */
    PartitionScan ignoringEpochs() {
        ignoresEpochs = true;
        return this;
    }

    /** Describes the first damage, in the same words for as long as it lasts. */
    Optional<String> damage() {
        for (Segment segment : segments) {
            if (!segment.isIntact()) {
                return Optional.of(
                        "%s is damaged at offset %d".formatted(partition, segment.intactEnd()));
            }
        }
        if (hasLostRecords()) {
            return Optional.of(partition + " has lost records");
        }
        return segments.stream()
                .filter(segment -> !segment.hasIntactIndexes())
                .findFirst()
                .map(segment ->
                        "%s has a damaged index at offset %d".formatted(partition, segment.base()));
    }

    /** Kafka drops the entries for deleted records, which may still be in the first segment. */
    private boolean confirms(long offset, int epoch) {
        Map.Entry<Long, Integer> recorded = epochs.floorEntry(offset);
        return recorded != null
                ? recorded.getValue() == epoch
                : !epochs.isEmpty() && epoch <= epochs.firstEntry().getValue();
    }

    private void cover(long first, long to, int epoch) {
        if (first < to) {
            boolean continues =
                    !runs.isEmpty()
                            && runs.getLast().end() == first
                            && runs.getLast().epoch() == epoch;
            runs.add(new Run(continues ? runs.removeLast().first() : first, to, epoch));
        }
        end = Math.max(end, to);
    }

    private final class SegmentPass {
        private final long base;
        private final long limit;
        private final Predicate<RecordBatch> visitor;
        private final SegmentIndexes indexes;
        private long intactBytes;
        private long intactEnd;
        private boolean isIntact = true;
        private boolean followsDamage;

        SegmentPass(long base, Predicate<RecordBatch> visitor) throws IOException {
            this.base = base;
            this.limit = Objects.requireNonNullElse(bases.higher(base), Long.MAX_VALUE);
            this.visitor = visitor;
            this.indexes = new SegmentIndexes(directory, base, isLast() && !isClosed, transactions);
            this.intactEnd = base;
        }

        /** Returns false if the visitor has ended the scan. */
        boolean run() throws IOException {
            end = base;
            try (BatchFile file = new BatchFile(file(directory, base, ".log"))) {
                long position = 0;
                RecordBatch batch = file.batchAt(0);
                while (position < file.sizeBytes()) {
                    long next =
                            batch == null ? skip(file, position) : position + batch.sizeInBytes();
                    RecordBatch following = file.batchAt(next);
                    if (batch == null || !fits(batch, following)) {
                        isIntact = false;
                        followsDamage = true;
                    } else if (visitor.test(batch)) {
                        accept(position, batch);
                    } else {
                        return false;
                    }
                    position = next;
                    batch = following;
                }
            } catch (NoSuchFileException e) {
                isIntact = false;
                followsDamage = true;
            } catch (FileSystemException | ClosedChannelException e) {
                throw e; // a lack of descriptors or an interrupt is no damage
            } catch (IOException e) { // a bad sector, which must not be cut off like a torn write
                isIntact = false;
                followsDamage = true;
                durableEnd = Math.max(durableEnd, end + 1);
            }
            if (partition.compacted()
                    && !isLast()
                    && !followsDamage
                    && !indexes.refersTo(end, limit)) {
                cover(end, limit, Run.UNKNOWN_EPOCH);
                intactEnd = isIntact ? limit : intactEnd;
            }
            segments.add(
                    new Segment(
                            base, limit, intactBytes, intactEnd, isIntact, indexes.areIntact()));
            return true;
        }

        /** Does not search for the next header, because a client's data could imitate one. */
        private long skip(BatchFile file, long position) throws IOException {
            long claimed = position + file.claimedSize(position);
            return file.batchAt(claimed) != null ? claimed : indexes.positionAfter(position);
        }

        private boolean fits(RecordBatch batch, @Nullable RecordBatch following) {
            long first = batch.baseOffset();
            int epoch = batch.partitionLeaderEpoch();
            if (first < end
                    || first - base > Integer.MAX_VALUE
                    || batch.nextOffset() > limit
                    || epoch < lastEpoch) {
                return false;
            }
            if (first > end && !isPlausibleGap(batch, following)) {
                return false;
            }
            if (ignoresEpochs) {
                return epoch == lastEpoch
                        || following == null
                        || following.partitionLeaderEpoch() >= epoch;
            }
            boolean isConfirmed = confirms(first, epoch);
            if (!isConfirmed) {
                contradictsEpochs = true;
                durableEnd = Math.max(durableEnd, batch.nextOffset());
            }
            return isConfirmed;
        }

        /** A gap before a batch may also mean that a bit of its offset has flipped. */
        private boolean isPlausibleGap(RecordBatch batch, @Nullable RecordBatch following) {
            if (following != null) {
                return (followsDamage || partition.compacted())
                        && following.baseOffset() >= batch.nextOffset();
            }
            return followsDamage
                    || (partition.compacted() && (!isLast() || batch.nextOffset() <= durableEnd));
        }

        private void accept(long position, RecordBatch batch) {
            int epoch = batch.partitionLeaderEpoch();
            if (!followsDamage) {
                cover(end, batch.baseOffset(), epoch == lastEpoch ? epoch : Run.UNKNOWN_EPOCH);
            }
            cover(batch.baseOffset(), batch.nextOffset(), epoch);
            lastEpoch = epoch;
            followsDamage = false;
            indexes.add(position, batch);
            if (isIntact) {
                intactBytes = position + batch.sizeInBytes();
                intactEnd = end;
            }
        }

        private boolean isLast() {
            return limit == Long.MAX_VALUE;
        }
    }
}
