package io.cyxcloud.kafka.recovery;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Compares a segment's indexes, which have no checksums, with its batches. Kafka builds all three
 * again if the offset index is missing. Blocking; not thread-safe.
 *
 * <pre>
 * .index      int32 relative offset, int32 position
 * .timeindex  int64 timestamp, int32 relative offset
 * .txnindex   int16 version, int64 producer id, first offset, last offset, last stable offset
 * </pre>
 */
final class SegmentIndexes {
    static final List<String> SUFFIXES = List.of(".index", ".timeindex", ".txnindex");

    /** The transactions of one partition, which may span segments. */
    static final class Transactions {
        private final Map<Long, Long> firstOffsets = new HashMap<>();
        private final Map<Long, Long> markerOffsets = new HashMap<>();
    }

    private final long base;
    private final boolean isActive;
    private final Transactions transactions;
    private final Index positions;
    private final Index timestamps;
    private final Index aborts;
    private long timestampMax = RecordBatch.NO_TIMESTAMP;
    private boolean missesAbort;

    /**
     * Reads the indexes. Call it before the segment is opened, because both may grow.
     *
     * @param isActive whether Kafka has not closed them, so that they have unused space
     */
    SegmentIndexes(Path directory, long base, boolean isActive, Transactions transactions)
            throws IOException {
        this.base = base;
        this.isActive = isActive;
        this.transactions = transactions;
        positions =
                new Index(
                        PartitionScan.file(directory, base, ".index"), 8, entry -> entry.getInt(4));
        timestamps =
                new Index(
                        PartitionScan.file(directory, base, ".timeindex"),
                        12,
                        entry -> entry.getLong(0));
        aborts =
                new Index(
                        PartitionScan.file(directory, base, ".txnindex"),
                        34,
                        entry -> entry.getLong(18));
    }

    /** Returns the next position at which the index expects a batch, or the maximum value. */
    long positionAfter(long position) {
        return Objects.requireNonNullElse(positions.numbers.higherKey(position), Long.MAX_VALUE);
    }

    /** Returns whether the time index refers to a record in a range of offsets. */
    boolean refersTo(long from, long to) {
        return timestamps.entries.stream()
                .mapToLong(entry -> base + entry.getInt(8))
                .anyMatch(offset -> offset >= from && offset < to);
    }

    /** Takes the segment's next intact batch. */
    void add(long position, RecordBatch batch) {
        LongPredicate isInBatch =
                relative ->
                        base + relative >= batch.baseOffset()
                                && base + relative <= batch.lastOffset();
        var _ = positions.match(position, entry -> isInBatch.test(entry.getInt(0)));
        var _ = timestamps.match(batch.maxTimestamp(), entry -> isInBatch.test(entry.getInt(8)));
        timestampMax = Math.max(timestampMax, batch.maxTimestamp());
        // Compaction leaves empty batches, which belong to no transaction.
        if (batch.isTransactional() && batch.countOrNull() > 0) {
            if (batch.isControlBatch()) {
                endTransaction(batch);
            } else {
                transactions.firstOffsets.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
        }
    }

    private void endTransaction(RecordBatch marker) {
        long producer = marker.producerId();
        Long first = transactions.firstOffsets.remove(producer);
        long previous = transactions.markerOffsets.getOrDefault(producer, -1L);
        transactions.markerOffsets.put(producer, marker.baseOffset());
        if (first != null
                && ControlRecordType.parse(marker.iterator().next().key())
                        == ControlRecordType.ABORT) {
            missesAbort |=
                    !aborts.match(
                            marker.baseOffset(),
                            entry ->
                                    entry.getShort(0) == 0
                                            && entry.getLong(2) == producer
                                            && entry.getLong(10) > previous
                                            && entry.getLong(10) <= first);
        }
    }

    /** Returns whether the indexes fit the batches that were added. */
    boolean areIntact() {
        if (missesAbort || !aborts.isTrimmed()) {
            return false;
        }
        if (isActive) {
            return positions.isIntactSoFar() && timestamps.isIntactSoFar();
        }
        // Retention takes a closed segment's age from the last entry of its time index.
        return positions.isComplete()
                // The entry of a single padding record is all zeros, like unused space.
                && (timestamps.isComplete() || (timestampMax == 0 && timestamps.entries.isEmpty()))
                && (timestampMax <= 0 || timestamps.numbers.containsKey(timestampMax));
    }

    private static final class Index {
        private final List<ByteBuffer> entries = new ArrayList<>();
        private final TreeMap<Long, Integer> numbers = new TreeMap<>();
        private final BitSet matched = new BitSet();
        private boolean exists = true;
        private int restBytes;

        /** Reads the entries up to the zeros of the unused space. */
        Index(Path file, int entryBytes, ToLongFunction<ByteBuffer> key) throws IOException {
            byte[] unused = new byte[entryBytes];
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
                byte[] entry = in.readNBytes(entryBytes);
                while (entry.length == entryBytes && !Arrays.equals(entry, unused)) {
                    entries.add(ByteBuffer.wrap(entry));
                    numbers.putIfAbsent(key.applyAsLong(entries.getLast()), entries.size() - 1);
                    entry = in.readNBytes(entryBytes);
                }
                restBytes = entry.length;
            } catch (NoSuchFileException e) {
                exists = false;
            }
        }

        boolean match(long key, Predicate<ByteBuffer> fits) {
            Integer number = numbers.get(key);
            if (number == null || !fits.test(entries.get(number))) {
                return false;
            }
            matched.set(number);
            return true;
        }

        boolean isTrimmed() {
            return restBytes == 0;
        }

        boolean isComplete() {
            return isTrimmed() && matched.cardinality() == entries.size();
        }

        /** A truncation of the log leaves unused entries after the valid ones. */
        boolean isIntactSoFar() {
            return !exists || (!isTrimmed() && matched.cardinality() == matched.length());
        }
    }
}
