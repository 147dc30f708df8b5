package io.cyxcloud.shardstore.engine.log;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Turns headers and payloads into page-aligned writes, as O_DIRECT requires. The copy costs 0.1 CPU
 * seconds per GiB, and O_DIRECT saves several times as much. Not thread-safe.
 */
final class PageBuffer {
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;
    private static final byte[] ZEROS = new byte[PAGE];

    private final ByteBuffer buffer;
    private SegmentFile file;
    private long offset;

    PageBuffer(int sizeBytes, SegmentFile file) {
        this.buffer = AlignedBuffer.allocate(sizeBytes);
        this.file = file;
    }

    /** Discards buffered bytes and directs the following ones to a position in a file. */
    void seek(SegmentFile target, long targetOffset) {
        buffer.clear();
        file = target;
        offset = targetOffset;
    }

    /** Adds a record's header. Must be called at a page boundary. */
    void putHeader(RecordHeader header, LogPoint at, int[] crcs) throws IOException {
        flushIfFull();
        RecordCodec.encode(header, at, crcs, buffer);
    }

    /** Adds the first page of an unused region. Must be called at a page boundary. */
    void putPadding(LogPoint at, int lengthBytes) throws IOException {
        flushIfFull();
        RecordCodec.encodePadding(at, lengthBytes, buffer);
        endPage();
    }

    /** Adds the readable bytes. Aligned pages that start a write are not copied. */
    void put(ByteBuf bytes) throws IOException {
        int index = bytes.readerIndex();
        int end = bytes.writerIndex();
        if (buffer.position() == 0 && end - index >= PAGE && bytes.nioBufferCount() == 1) {
            int wholeBytes = (end - index) & -PAGE;
            ByteBuffer pages = bytes.nioBuffer(index, wholeBytes);
            if (pages.isDirect() && pages.alignmentOffset(pages.position(), PAGE) == 0) {
                file.write(pages, offset);
                offset += wholeBytes;
                index += wholeBytes;
            }
        }
        while (index < end) {
            flushIfFull();
            int step = Math.min(end - index, buffer.remaining());
            bytes.getBytes(index, buffer.slice(buffer.position(), step));
            buffer.position(buffer.position() + step);
            index += step;
        }
    }

    /** Adds whole pages of zeros. Must be called at a page boundary. */
    void putZeros(long bytes) throws IOException {
        for (long added = 0; added < bytes; added += PAGE) {
            flushIfFull();
            buffer.put(ZEROS);
        }
    }

    /** Fills the current page with zeros. */
    void endPage() {
        buffer.put(ZEROS, 0, -buffer.position() & (PAGE - 1));
    }

    /** Ends the page and writes the buffered bytes, without a sync. */
    void flush() throws IOException {
        endPage();
        int bytes = buffer.position();
        if (bytes > 0) {
            file.write(buffer.flip(), offset);
            buffer.clear();
            offset += bytes;
        }
    }

    private void flushIfFull() throws IOException {
        if (!buffer.hasRemaining()) {
            flush();
        }
    }
}
