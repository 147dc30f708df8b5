package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.shardstore.protocol.ShardLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of one segment in order, without padding. Skips damaged bytes page by page
 * until it finds a header that is valid for its position, so one bad header does not hide later
 * records. Not thread-safe.
 */
public final class SegmentScan {
    /** Receives each record. */
    @FunctionalInterface
    public interface Visitor {
        void accept(RecordHeader header, LogPoint at) throws IOException;
    }

    /** Receives each padding region, whose length may extend beyond the end of the file. */
    @FunctionalInterface
    public interface PaddingVisitor {
        void accept(LogPoint at, int lengthBytes) throws IOException;
    }

    private record LocatedRecord(RecordHeader header, LogPoint at) {}

    private static final Logger LOG = LoggerFactory.getLogger(SegmentScan.class);

    /** Read-ahead size for small records. For large records only the header page is read. */
    private static final int WINDOW_BYTES = 256 << 10;

    /** Number of unreadable pages after which the rest of a segment is treated as lost. */
    private static final int UNREADABLE_MAX = 16;

    private final SegmentFiles files;
    private final PaddingVisitor padding;
    // Grows on demand.
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowFrom;
    private boolean smallRecords = true;
    private int unreadable;
    private boolean stopped;
    private boolean damaged;

    public SegmentScan(SegmentFiles files) {
        this(files, (_, _) -> {});
    }

    public SegmentScan(SegmentFiles files, PaddingVisitor padding) {
        this.padding = padding;
        this.files = files;
    }

    /** Visits the records from {@code from} to {@code sizeBytes} without verifying payloads. */
    public LogPoint scan(LogPoint from, long sizeBytes, Visitor visitor) throws IOException {
        return scan(from, sizeBytes, sizeBytes, visitor, (header, at) -> {});
    }

    /**
     * Visits the records from {@code from} to {@code sizeBytes}.
     *
     * @param verifyFrom records that extend past this offset may be torn, so their block checksums
     *     are verified
     * @param torn receives each torn record before the next intact record is visited; torn records
     *     at the very end are not reported and lie beyond the returned position
     * @return the end of the last intact record
     */
    public LogPoint scan(
            LogPoint from, long sizeBytes, long verifyFrom, Visitor visitor, Visitor torn)
            throws IOException {
        LogPoint at = from;
        LogPoint end = from;
        window.limit(0);
        unreadable = 0;
        stopped = false;
        damaged = false;
        List<LocatedRecord> maybeTorn = new ArrayList<>();
        while (at.offset() + RecordCodec.HEADER_BYTES <= sizeBytes
                && unreadable < UNREADABLE_MAX
                && !stopped) {
            Optional<RecordHeader> header = headerAt(at, sizeBytes);
            if (header.isEmpty()) {
                int paddingBytes = visitPadding(at);
                damaged |= paddingBytes == 0;
                at = at.plus(Math.max(paddingBytes, RecordCodec.ALIGNMENT_BYTES));
                continue;
            }
            LocatedRecord found = new LocatedRecord(header.get(), at);
            at = at.plus(found.header.recordBytes());
            smallRecords = found.header.recordBytes() < WINDOW_BYTES / 2;
            if (at.offset() > verifyFrom && !isPayloadIntact(found)) {
                maybeTorn.add(found);
                damaged = true;
                continue;
            }
            if (damaged) {
                LOG.warn("segment {}: damaged between {} and {}", from.segment(), end, found.at);
            }
            for (LocatedRecord earlier : maybeTorn) {
                torn.accept(earlier.header, earlier.at);
            }
            maybeTorn.clear();
            visitor.accept(found.header, found.at);
            end = at;
            damaged = false;
        }
        if (unreadable > 0) {
            LOG.warn("segment {}: unreadable pages up to {}", from.segment(), at);
        }
        return end;
    }

    /** Returns whether bytes other than padding were skipped since the previous record. */
    public boolean followsDamage() {
        return damaged;
    }

    /** Returns the header at a position in a segment of {@code sizeBytes}, if it is valid. */
    public Optional<RecordHeader> read(LogPoint at, long sizeBytes) throws IOException {
        window.limit(0);
        smallRecords = false;
        if (at.offset() + RecordCodec.HEADER_BYTES > sizeBytes) {
            return Optional.empty();
        }
        Optional<RecordHeader> header = headerAt(at, sizeBytes);
        if (header.isEmpty()) {
            var _ = visitPadding(at);
        }
        return header;
    }

    private int visitPadding(LogPoint at) throws IOException {
        int lengthBytes = paddingAt(at);
        if (lengthBytes > 0) {
            padding.accept(at, lengthBytes);
        }
        return lengthBytes;
    }

    /** Stops the scan after the current record. Called by a visitor. */
    public void stop() {
        stopped = true;
    }

    /**
     * Returns the header at a position, or empty if it is invalid or its payload extends past the
     * end of the file.
     */
    private Optional<RecordHeader> headerAt(LogPoint at, long sizeBytes) throws IOException {
        int pageBytes = (int) Math.min(RecordCodec.ALIGNMENT_BYTES, sizeBytes - at.offset());
        if (!covers(at.offset(), pageBytes)
                && !fill(at, smallRecords ? WINDOW_BYTES : RecordCodec.ALIGNMENT_BYTES, sizeBytes)
                && !fill(at, RecordCodec.ALIGNMENT_BYTES, sizeBytes)) {
            unreadable++;
            return Optional.empty();
        }
        ByteBuffer page = window.slice((int) (at.offset() - windowFrom), pageBytes);
        return RecordCodec.decode(page, at)
                .filter(h -> at.offset() + h.payloadOffset() + h.sizeBytes() <= sizeBytes);
    }

    /** Returns the length of the padding at a position that {@link #headerAt} has just read. */
    private int paddingAt(LogPoint at) {
        return covers(at.offset(), RecordCodec.HEADER_BYTES)
                ? RecordCodec.decodePadding(
                        window.slice((int) (at.offset() - windowFrom), RecordCodec.HEADER_BYTES),
                        at)
                : 0;
    }

    private boolean covers(long offset, int bytes) {
        return offset >= windowFrom && offset + bytes <= windowFrom + window.limit();
    }

    private boolean fill(LogPoint at, int bytes, long sizeBytes) throws IOException {
        int requested = (int) Math.min(bytes, sizeBytes - at.offset());
        if (window.capacity() < requested) {
            window = ByteBuffer.allocate(requested);
        }
        window.clear().limit(requested);
        windowFrom = at.offset();
        try {
            files.read(at, 0, window);
            window.flip();
            return true;
        } catch (IOException e) {
            window.clear().limit(0);
            if (!DiskErrors.isMediaError(e)) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Verifies the payload. Must be called right after reading the header, whose page holds the
     * block checksums.
     */
    private boolean isPayloadIntact(LocatedRecord found) throws IOException {
        int sizeBytes = found.header.sizeBytes();
        int blockCount = ShardLimits.blockCount(sizeBytes);
        ByteBuffer page = window.slice((int) (found.at.offset() - windowFrom), headerBytes(found));
        if (RecordCodec.isWiped(page)) {
            return true; // It was complete, and a later tombstone has deleted it.
        }
        int[] crcs = RecordCodec.crcs(page, 0, blockCount);
        ByteBuffer block = ByteBuffer.allocate(Math.min(ShardLimits.BLOCK_SIZE_BYTES, sizeBytes));
        for (int index = 0; index < blockCount; index++) {
            int from = index * ShardLimits.BLOCK_SIZE_BYTES;
            block.clear().limit(Math.min(block.capacity(), sizeBytes - from));
            try {
                files.read(found.at, found.header.payloadOffset() + (long) from, block);
            } catch (IOException e) {
                if (!DiskErrors.isMediaError(e)) {
                    throw e;
                }
                return false;
            }
            CRC32C crc = new CRC32C();
            crc.update(block.flip());
            if ((int) crc.getValue() != crcs[index]) {
                return false;
            }
        }
        return true;
    }

    private static int headerBytes(LocatedRecord found) {
        return RecordCodec.headerBytes(found.header.sizeBytes());
    }
}
