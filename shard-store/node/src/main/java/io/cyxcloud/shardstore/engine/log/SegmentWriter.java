package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes records to segments. Owned by the {@link io.cyxcloud.shardstore.engine.write.CommitLog}.
 *
 * <pre>
 *   whole records:    append a batch -> sync
 *   streamed record:  reserve a region, marked as padding -> write pieces -> sync
 *                     -> replace the mark with the header -> sync
 * </pre>
 *
 * <p>A streamed record is therefore never torn, wherever it lies in the log, and an unfinished one
 * is padding. Space is preallocated so that syncs need no block allocation. The file ends at most
 * one batch after the start of the last append, so recovery knows which tail may be torn.
 */
public final class SegmentWriter implements AutoCloseable {
    /** Receives the size of a segment, including its reservations. */
    @FunctionalInterface
    public interface SizeListener {
        void onSize(long segment, long sizeBytes);
    }

    private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;

    /**
     * Maximum size of one write call. Kept small because each node in a shared process has such a
     * buffer.
     */
    private static final int BUFFER_BYTES_MAX = 1 << 20;

    /**
     * A preallocation step holds this many writes of the current size, so that large shards get
     * large extents and small ones leave little space unused.
     */
    private static final int PREALLOCATE_WRITES = 4;

    private static final long PREALLOCATE_BYTES_MIN = 2 << 20;
    private static final long PREALLOCATE_BYTES_MAX = 16 << 20;

    /** With less free space, preallocation by nodes that share a disk could fill it. */
    private static final long PREALLOCATE_FREE_BYTES_MIN = 128 * PREALLOCATE_BYTES_MAX;

    /** A shorter unused region is not worth a hole, which splits the file's extents. */
    private static final int HOLE_BYTES_MIN = 64 << 10;

    /** A hard disk writes this in a fifth of the time of the flush that it saves. */
    private static final long SMALL_BATCH_BYTES_MAX = 256 << 10;

    private static final long ZERO_BYTES_MAX = 2 << 20;

    private final SegmentFiles files;
    private final long batchBytesMax;
    private final long segmentSizeBytesMax;
    private final SizeListener sizes;
    private final PageBuffer buffer;
    private final SegmentWipe wipe;
    // In log order. The last one is the newest segment.
    private final List<WritableSegment> segments = new ArrayList<>();

    // By how much small batches have recently outweighed other writes.
    private long smallBytes;

    /** Resumes writing at {@code end} and truncates anything beyond it in that segment. */
    public SegmentWriter(
            SegmentFiles files,
            LogPoint end,
            long segmentSizeBytesMax,
            long batchBytesMax,
            SizeListener sizes)
            throws IOException {
        this.files = files;
        this.segmentSizeBytesMax = segmentSizeBytesMax;
        this.batchBytesMax = batchBytesMax;
        this.sizes = sizes;
        this.wipe = new SegmentWipe(files);
        Long size = files.sizes().get(end.segment());
        SegmentFile file = size == null ? files.create(end.segment()) : files.open(end.segment());
        if (size != null && size > end.offset()) {
            file.truncate(end.offset());
        }
        this.buffer =
                new PageBuffer((int) Math.min(BUFFER_BYTES_MAX, segmentSizeBytesMax & -PAGE), file);
        segments.add(new WritableSegment(end, file));
        sizes.onSize(end.segment(), end.offset());
    }

    /** Returns the position of the next record or reservation. */
    public LogPoint end() {
        return new LogPoint(newest().number, newest().allocatedTo);
    }

    /** Returns the end of the last durable record in a writable segment. */
    public LogPoint durableEnd(long segment) {
        return new LogPoint(segment, writable(segment).durableTo);
    }

    /** Returns the end of the last durable record in the newest segment. */
    public LogPoint durableEnd() {
        return new LogPoint(newest().number, newest().durableTo);
    }

    /** Returns the positions of the uncommitted reservations before {@code end}, in log order. */
    public List<LogPoint> reservationsBefore(LogPoint end) {
        List<LogPoint> positions = new ArrayList<>();
        for (WritableSegment segment : segments) {
            for (Reservation reservation : segment.reservations) {
                if (!reservation.committed && reservation.position().compareTo(end) < 0) {
                    positions.add(reservation.position());
                }
            }
        }
        return positions;
    }

    /** Returns the position before which no further record can appear. It never decreases. */
    public LogPoint settledEnd() {
        LogPoint end = durableEnd();
        List<Reservation> oldest = segments.getFirst().reservations;
        return !oldest.isEmpty() && oldest.getFirst().position().compareTo(end) < 0
                ? oldest.getFirst().position()
                : end;
    }

    /** Returns the bytes that reservations may still write. */
    public long unwrittenBytes() {
        long bytes = 0;
        for (WritableSegment segment : segments) {
            for (Reservation reservation : segment.reservations) {
                bytes += reservation.regionBytes() - reservation.writtenBytes;
            }
        }
        return bytes;
    }

    /** Returns the numbers of the newest segment and of those that have reservations. */
    public NavigableSet<Long> writableSegments() {
        NavigableSet<Long> numbers = new TreeSet<>();
        for (WritableSegment segment : segments) {
            numbers.add(segment.number);
        }
        return numbers;
    }

    /** Returns whether the newest segment has reservations. */
    public boolean hasReservations() {
        return !newest().reservations.isEmpty();
    }

    /** Returns whether {@code bytes} more fit in the newest segment. */
    public boolean fits(long bytes) {
        return newest().allocatedTo + bytes <= segmentSizeBytesMax;
    }

    /** Starts the next segment. The previous one stays writable until its reservations end. */
    public void roll() throws IOException {
        if (!hasReservations()) {
            newest().trim();
        }
        begin();
    }

    private void begin() throws IOException {
        WritableSegment previous = newest();
        LogPoint start = new LogPoint(previous.number + 1, 0);
        segments.add(new WritableSegment(start, files.create(start.segment())));
        sizes.onSize(start.segment(), 0);
        if (previous.reservations.isEmpty()) {
            retire(previous);
        }
    }

    private void retire(WritableSegment segment) {
        sizes.onSize(segment.number, segment.durableTo);
        segments.remove(segment);
        segment.closeQuietly();
    }

    /**
     * Appends whole records in order at {@link #end} and blocks until they are durable.
     *
     * @param bytes the sum of their sizes
     * @throws IOException if the append failed; the caller must then rewind or abandon the segment
     */
    public void append(List<PendingRecord> records, long bytes) throws IOException {
        WritableSegment segment = newest();
        LogPoint at = end();
        preallocate(at.offset() + bytes);
        buffer.seek(segment.file, at.offset());
        for (PendingRecord record : records) {
            buffer.putHeader(record.header(), at, record.crcs());
            buffer.put(record.payload());
            buffer.endPage();
            at = at.plus(record.recordBytes());
        }
        zeroAhead(segment, bytes);
        buffer.flush();
        segment.file.sync();
        segment.durableTo = at.offset();
        segment.allocatedTo = at.offset();
        sizes.onSize(segment.number, at.offset());
    }

    /**
     * Follows a small batch with zeros for the next ones to overwrite. Their syncs then change
     * neither size nor extents, so the file system need not commit its journal.
     */
    private void zeroAhead(WritableSegment segment, long batchBytes) throws IOException {
        boolean isSmall = batchBytes <= SMALL_BATCH_BYTES_MAX;
        smallBytes =
                Math.clamp(smallBytes + (isSmall ? batchBytes : -batchBytes), 0, ZERO_BYTES_MAX);
        long from = segment.allocatedTo + batchBytes;
        if (isSmall
                && from > segment.zeroedTo
                && smallBytes >= PREALLOCATE_WRITES * batchBytes
                && files.overwritesInPlace()
                && files.freeBytes() >= PREALLOCATE_FREE_BYTES_MIN) {
            long to = segment.allocatedTo + Math.min(smallBytes, batchBytesMax);
            segment.zeroedTo = Math.min(to, segmentSizeBytesMax) & -PAGE;
            buffer.putZeros(segment.zeroedTo - from);
        }
    }

    /**
     * Places a reservation at {@link #end}. It must fit, and its first piece must follow at once.
     */
    public void reserve(Reservation reservation) throws IOException {
        WritableSegment segment = newest();
        preallocate(segment.allocatedTo + reservation.regionBytes());
        smallBytes = Math.max(0, smallBytes - reservation.regionBytes());
        reservation.place(end());
        segment.reservations.add(reservation);
        segment.allocatedTo = reservation.endOffset();
        sizes.onSize(segment.number, segment.allocatedTo);
    }

    /**
     * Writes the next piece of a payload, without a sync. Fails like {@link #append}.
     *
     * @param piece whole pages, unless it is the last piece
     */
    public void write(Reservation reservation, ByteBuf piece) throws IOException {
        LogPoint at = reservation.position();
        int from = reservation.writtenBytes;
        int to = Math.max(from, PAGE) + RecordCodec.roundUpToPage(piece.readableBytes());
        if (to > reservation.regionBytes()) {
            throw new IllegalStateException("a piece exceeds the reservation at " + at);
        }
        buffer.seek(writable(at.segment()).file, at.offset() + from);
        if (from == 0) {
            buffer.putPadding(at, reservation.regionBytes());
        }
        buffer.put(piece);
        buffer.flush();
        reservation.writtenBytes = to;
    }

    /**
     * Turns reservations of one segment into durable records, with two syncs for all. The caller
     * must {@link #release} them afterwards. Fails like {@link #append}.
     */
    public void commit(long number, List<PendingRecord> records) throws IOException {
        WritableSegment segment = writable(number);
        long durableTo = segment.durableTo;
        for (PendingRecord record : records) {
            Reservation reservation = record.region();
            LogPoint at = reservation.position();
            if (reservation.writtenBytes != record.recordBytes()) {
                throw new IllegalStateException(
                        "the payload at " + at + " does not match its header");
            }
            LogPoint end = at.plus(record.recordBytes());
            boolean last = reservation.endOffset() == segment.allocatedTo;
            if (!last && end.offset() < reservation.endOffset()) {
                writePadding(segment, end, (int) (reservation.endOffset() - end.offset()));
            }
            durableTo = Math.max(durableTo, end.offset());
        }
        segment.file.sync();
        for (PendingRecord record : records) {
            LogPoint at = record.region().position();
            buffer.seek(segment.file, at.offset());
            buffer.putHeader(record.header(), at, record.crcs());
            buffer.flush();
        }
        segment.file.sync();
        records.forEach(record -> record.region().committed = true);
        segment.durableTo = durableTo;
    }

    /** Tries to erase the header of a commit that failed, so that no recovery finds it. */
    public void revoke(Reservation reservation) {
        LogPoint at = reservation.position();
        WritableSegment segment = writable(at.segment());
        try {
            writePadding(segment, at, reservation.regionBytes());
            segment.file.sync();
        } catch (IOException e) {
            LOG.warn("failed to erase the unacknowledged record at {}", at, e);
        }
    }

    private void writePadding(WritableSegment segment, LogPoint at, int lengthBytes)
            throws IOException {
        buffer.seek(segment.file, at.offset());
        buffer.putPadding(at, lengthBytes);
        buffer.flush();
    }

    /**
     * Ends a reservation, committed or not, and frees the space that no record uses. Does nothing
     * if it has already ended. Fails like {@link #append}.
     */
    public void release(Reservation reservation) throws IOException {
        LogPoint at = reservation.position();
        WritableSegment segment = find(at.segment());
        if (segment == null || !segment.reservations.remove(reservation)) {
            return;
        }
        if (segment != newest() && segment.reservations.isEmpty()) {
            segment.trimQuietly();
            retire(segment);
        }
        if (reservation.endOffset() < segment.allocatedTo) {
            if (!reservation.committed) {
                wipeAborted(reservation);
            }
            // The page after the used bytes holds the padding header.
            int keptBytes = (reservation.committed ? reservation.writtenBytes : 0) + PAGE;
            punchHole(at.plus(keptBytes), reservation.regionBytes() - keptBytes);
        } else if (segments.contains(segment)) {
            if (reservation.committed) {
                segment.allocatedTo = segment.durableTo;
            } else {
                segment.trim();
            }
            sizes.onSize(segment.number, segment.allocatedTo);
        }
    }

    /** It may be a copy of a shard that has just been deleted. */
    private void wipeAborted(Reservation reservation) {
        LogPoint at = reservation.position();
        try (SegmentFile file = files.open(at.segment())) {
            wipe.range(file, at.plus(PAGE), reservation.writtenBytes - PAGE);
            file.sync();
        } catch (IOException e) {
            LOG.warn("failed to wipe the aborted record at {}; compaction will remove it", at, e);
        }
    }

    private void punchHole(LogPoint from, int lengthBytes) {
        try {
            var _ = lengthBytes >= HOLE_BYTES_MIN && files.punchHole(from, lengthBytes);
        } catch (IOException e) {
            LOG.warn("failed to free the unused space at {}; compaction will free it", from, e);
        }
    }

    /**
     * Discards everything after {@code to} in its segment, and fails the segment's reservations, so
     * that writing can be attempted again.
     */
    public void rewind(LogPoint to, ShardException cause) throws IOException {
        WritableSegment segment = writable(to.segment());
        segment.durableTo = to.offset();
        if (segment != newest()) {
            abandon(segment.number, cause);
            return;
        }
        segment.failReservations(cause);
        sizes.onSize(segment.number, to.offset());
        segment.trim();
    }

    /** Stops writing to a segment and fails its reservations. Starts a new one if necessary. */
    public void abandon(long number, ShardException cause) throws IOException {
        WritableSegment segment = writable(number);
        segment.failReservations(cause);
        segment.trimQuietly();
        if (segment == newest()) {
            begin();
        } else {
            retire(segment);
        }
    }

    private void preallocate(long upTo) throws IOException {
        WritableSegment segment = newest();
        long stepBytes =
                Math.clamp(
                        PREALLOCATE_WRITES * (upTo - segment.allocatedTo),
                        PREALLOCATE_BYTES_MIN,
                        PREALLOCATE_BYTES_MAX);
        while (segment.preallocatedTo < upTo) {
            long bytes = Math.min(stepBytes, segmentSizeBytesMax - segment.preallocatedTo);
            // Btrfs keeps a whole extent while any part is in use, so holes would free nothing.
            if (files.overwritesInPlace() && files.freeBytes() >= PREALLOCATE_FREE_BYTES_MIN) {
                segment.file.reserve(segment.preallocatedTo, bytes);
            }
            segment.preallocatedTo += bytes;
        }
    }

    private WritableSegment newest() {
        return segments.getLast();
    }

    private WritableSegment writable(long number) {
        WritableSegment segment = find(number);
        if (segment == null) {
            throw new IllegalStateException("segment " + number + " is not writable");
        }
        return segment;
    }

    private @Nullable WritableSegment find(long number) {
        for (WritableSegment segment : segments) {
            if (segment.number == number) {
                return segment;
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        ShardException closed =
                new ShardException(ShardFailure.UNAVAILABLE, "disk is shutting down");
        for (WritableSegment segment : segments) {
            segment.failReservations(closed);
            segment.trim();
            segment.file.close();
        }
    }
}
