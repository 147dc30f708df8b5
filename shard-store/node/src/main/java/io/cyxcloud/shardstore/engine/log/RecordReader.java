package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Reads blocks of a record and verifies its header and block checksums. Thread-safe. */
public final class RecordReader {
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;

    /**
     * From this size, a direct read costs no more CPU time than a copy from the page cache, and a
     * fifth of a read that fills the cache.
     */
    private static final int UNCACHED_BYTES_MIN = 256 << 10;

    /** The read size for going through a whole shard. Netty pools buffers of this size. */
    public static final int STEP_BYTES = 512 << 10;

    private RecordReader() {}

    /**
     * Reads the blocks that cover a range of the shard.
     *
     * @throws ShardException CORRUPT if the data does not match the index or the checksums,
     *     UNAVAILABLE on other I/O errors
     */
    public static ShardSlice read(
            SegmentFiles files, ShardId id, IndexEntry entry, int offset, int lengthBytes) {
        int headerBytes = RecordCodec.headerBytes(entry.sizeBytes());
        int firstBlock = ShardSlice.firstBlockOf(offset);
        int from = firstBlock * ShardLimits.BLOCK_SIZE_BYTES;
        int dataBytes = ShardSlice.coverEnd(offset, lengthBytes, entry.sizeBytes()) - from;
        boolean uncached = dataBytes >= UNCACHED_BYTES_MIN;
        // Offsets in the record. A read from the first block includes the header.
        int dataFrom = RecordCodec.payloadOffset(entry.sizeBytes(), entry.streamed()) + from;
        int readFrom = from == 0 ? 0 : uncached ? dataFrom & -PAGE : dataFrom;
        int readTo =
                uncached ? RecordCodec.roundUpToPage(dataFrom + dataBytes) : dataFrom + dataBytes;
        // Offsets in the buffer: a separately read header, alignment, then the bytes read.
        int start = from == 0 ? 0 : headerBytes;
        int capacity = start + (uncached ? PAGE : 0) + readTo - readFrom;
        ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(capacity);
        boolean done = false;
        try {
            ByteBuffer bytes = buffer.nioBuffer(0, capacity).slice();
            if (uncached) {
                start += -bytes.alignmentOffset(start, PAGE) & (PAGE - 1);
                files.readUncached(
                        entry.position(), readFrom, bytes.slice(start, readTo - readFrom));
            } else {
                files.read(entry.position(), readFrom, bytes.slice(start, readTo - readFrom));
            }
            ByteBuffer header = bytes.slice(from == 0 ? start : 0, headerBytes);
            if (from != 0) {
                files.read(entry.position(), 0, header.duplicate());
            }
            checkHeader(header, id, entry);
            int dataIndex = start + dataFrom - readFrom;
            buffer.setIndex(dataIndex, dataIndex + dataBytes);
            int[] crcs = RecordCodec.crcs(header, firstBlock, ShardLimits.blockCount(dataBytes));
            ShardSlice slice = new ShardSlice(buffer, firstBlock, crcs);
            slice.verify();
            done = true;
            return slice;
        } catch (EOFException | NoSuchFileException e) {
            throw corrupt(id, "record is truncated", e);
        } catch (IOException e) {
            throw failure(id, e);
        } finally {
            if (!done) {
                buffer.release();
            }
        }
    }

    /**
     * Verifies the block checksums and the BLAKE3 hash of an entire shard, in bounded memory. Fails
     * like {@link #read}.
     */
    public static void verify(SegmentFiles files, ShardId id, IndexEntry entry) {
        Blake3 hash = new Blake3();
        int offset = 0;
        do {
            int lengthBytes = Math.min(STEP_BYTES, entry.sizeBytes() - offset);
            ByteBuf blocks = read(files, id, entry, offset, lengthBytes).blocks();
            try {
                hash.update(blocks.nioBuffer());
            } finally {
                blocks.release();
            }
            offset += lengthBytes;
        } while (offset < entry.sizeBytes());
        if (!hash.digest().equals(entry.blake3())) {
            throw corrupt(id, "BLAKE3 mismatch", null);
        }
    }

    private static void checkHeader(ByteBuffer bytes, ShardId id, IndexEntry entry) {
        RecordHeader header = RecordCodec.decode(bytes, entry.position()).orElse(null);
        boolean valid =
                header != null
                        && header.kind() == RecordKind.SHARD
                        && header.shard().equals(id)
                        && header.sizeBytes() == entry.sizeBytes()
                        && header.streamed() == entry.streamed()
                        && header.blake3().equals(entry.blake3());
        if (!valid) {
            throw corrupt(id, "header", null);
        }
    }

    /** Maps a media error to CORRUPT and any other I/O error to UNAVAILABLE. */
    private static ShardException failure(ShardId id, IOException cause) {
        return DiskErrors.isMediaError(cause)
                ? corrupt(id, String.valueOf(cause.getMessage()), cause)
                : new ShardException(ShardFailure.UNAVAILABLE, id + ": " + cause, cause);
    }

    private static ShardException corrupt(ShardId id, String detail, @Nullable Exception cause) {
        return new ShardException(ShardFailure.CORRUPT, id + ": " + detail, cause);
    }
}
