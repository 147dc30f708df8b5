package io.cyxcloud.shardstore.engine.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends batches of records to the newest segment, with one sync per batch. Owned by the {@link
 * io.cyxcloud.shardstore.engine.write.CommitLog}.
 *
 * <p>Records are copied into one reusable page-aligned buffer. The copy costs 0.1 CPU seconds per
 * GiB and enables O_DIRECT, which saves several times as much. Space is preallocated so that syncs
 * need no block allocation. The file size still equals the end of the log, so a torn tail can
 * simply be truncated after a crash.
 */
public final class SegmentWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);

    /**
     * Maximum size of one write call. Kept small because each node in a shared process has such a
     * buffer.
     */
    private static final int BUFFER_BYTES_MAX = 1 << 20;

    /** Preallocation step. Kept small because fourteen development nodes may share one disk. */
    private static final long RESERVE_BYTES = 16 << 20;

    /** With less free space, preallocation by nodes that share a disk could fill it. */
    private static final long RESERVE_FREE_BYTES_MIN = 128 * RESERVE_BYTES;

    private final SegmentFiles files;
    private final long segmentSizeBytesMax;
    private final ByteBuffer buffer;
    private SegmentFile file;
    private LogPoint end;
    private long reservedTo;

    /** Resumes writing at {@code end} and truncates anything beyond it in that segment. */
    public SegmentWriter(SegmentFiles files, LogPoint end, long segmentSizeBytesMax)
            throws IOException {
        this.files = files;
        this.segmentSizeBytesMax = segmentSizeBytesMax;
        this.end = end;
        int page = RecordCodec.ALIGNMENT_BYTES;
        this.buffer =
                AlignedBuffer.allocate(
                        (int) Math.min(BUFFER_BYTES_MAX, segmentSizeBytesMax / page * page));
        Long size = files.sizes().get(end.segment());
        this.file = size == null ? files.create(end.segment()) : files.open(end.segment());
        if (size != null && size > end.offset()) {
            file.truncate(end.offset());
        }
        this.reservedTo = end.offset();
    }

    /** Returns the position of the next record. */
    public LogPoint end() {
        return end;
    }

    /** Returns whether {@code bytes} more fit in the current segment. */
    public boolean fits(long bytes) {
        return end.offset() + bytes <= segmentSizeBytesMax;
    }

    /** Starts the next segment. The current one is already durable. */
    public void roll() throws IOException {
        file.truncate(end.offset());
        begin(end.segment() + 1);
    }

    /**
     * Abandons an unwritable segment and continues in the next one. If the truncate fails, failed
     * records may remain past the segment's end. They reappear only if the index is rebuilt from
     * all segments, as shards that were never acknowledged.
     */
    public void abandon() throws IOException {
        try {
            file.truncate(end.offset());
        } catch (IOException e) {
            LOG.warn("failed to truncate segment {} at {}", end.segment(), end, e);
        }
        begin(end.segment() + 1);
    }

    private void begin(long segment) throws IOException {
        SegmentFile next = files.create(segment);
        closeQuietly();
        file = next;
        end = new LogPoint(segment, 0);
        reservedTo = 0;
    }

    private void closeQuietly() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("failed to close segment {}", end.segment(), e);
        }
    }

    /**
     * Appends the records in order and blocks until they are durable.
     *
     * @return the position of each record
     * @throws IOException if the append failed; no record may be assumed durable and {@link #end}
     *     is unchanged
     */
    public List<LogPoint> append(List<PendingRecord> records) throws IOException {
        long bytes = records.stream().mapToLong(PendingRecord::recordBytes).sum();
        reserve(end.offset() + bytes);
        List<LogPoint> positions = new ArrayList<>(records.size());
        LogPoint at = end;
        long flushed = end.offset();
        buffer.clear();
        for (PendingRecord record : records) {
            RecordCodec.encode(record.header(), at, record.crcs(), buffer);
            int index = record.payload().readerIndex();
            int remaining = record.payload().readableBytes();
            while (remaining > 0) {
                flushed = flushWhenFull(flushed);
                int step = Math.min(remaining, buffer.remaining());
                ByteBuffer part = buffer.slice(buffer.position(), step);
                record.payload().getBytes(index, part);
                buffer.position(buffer.position() + step);
                index += step;
                remaining -= step;
            }
            pad();
            flushed = flushWhenFull(flushed);
            positions.add(at);
            at = at.plus(record.recordBytes());
        }
        flush(flushed);
        file.sync();
        end = at;
        return positions;
    }

    /** Pads with zeros to the next page boundary. */
    private void pad() {
        int page = RecordCodec.ALIGNMENT_BYTES;
        int target = Math.ceilDiv(buffer.position(), page) * page;
        while (buffer.position() + Long.BYTES <= target) {
            buffer.putLong(0);
        }
        while (buffer.position() < target) {
            buffer.put((byte) 0);
        }
    }

    private long flushWhenFull(long offset) throws IOException {
        return buffer.hasRemaining() ? offset : flush(offset);
    }

    private long flush(long offset) throws IOException {
        buffer.flip();
        int bytes = buffer.remaining();
        file.write(buffer, offset);
        buffer.clear();
        return offset + bytes;
    }

    private void reserve(long upTo) throws IOException {
        while (reservedTo < upTo) {
            long bytes = Math.min(RESERVE_BYTES, segmentSizeBytesMax - reservedTo);
            if (files.freeBytes() >= RESERVE_FREE_BYTES_MIN) {
                file.reserve(reservedTo, bytes);
            }
            reservedTo += bytes;
        }
    }

    /** Truncates the remains of a failed append so that the next one can be attempted. */
    public void rewind(LogPoint to) throws IOException {
        end = to;
        file.truncate(end.offset());
        reservedTo = end.offset();
    }

    @Override
    public void close() throws IOException {
        file.truncate(end.offset());
        file.close();
    }
}
