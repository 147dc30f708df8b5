package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes segment records, format 1. Pure and thread-safe. Numbers are big-endian.
 *
 * <pre>
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                     magic 0x43595853 "CYXS"                   |  0
 * |  version = 1  |     kind      |            k                  |  4
 * |              m                |         shard index           |  8
 * |                          chunk index                          | 12
 * |                                                               | 16
 * |                     stream id, 16 bytes                       |
 * |                                                               |
 * |                                                               |
 * |                     payload length, bytes                     | 32
 * |              offset of this record / 4096                     | 36
 * |                                                               | 40
 * |              number of this segment, 8 bytes                  |
 * |                                                               | 48
 * |              accepted at, Unix ms, 8 bytes                    |
 * |                                                               | 56
 * |                BLAKE3 of the payload, 32 bytes                |
 * :                                                               :
 * |        flags: 1 streamed, 2 wiped, all other bits zero        | 88
 * |        header CRC32C: bytes 0 to 91 and the block CRCs        | 92
 * +---------------------------------------------------------------+
 * |        CRC32C of each 64 KiB block of the payload, n x 4      | 96
 * +---------------------------------------------------------------+
 * |                          payload                              | 96 + 4n
 * |                          zeros, up to a multiple of 4096      |
 * +---------------------------------------------------------------+
 * </pre>
 *
 * <p>kind: 1 shard, 2 tombstone. k and m are 0 if the writer did not set them. A record stores its
 * own position, so a header found while skipping damaged bytes is accepted only at that position.
 * The payload of a streamed record starts at offset 4096.
 *
 * <p>kind 3 is padding: one page with only the position, length and header CRC set. The length is
 * that of the unused region that starts with this page.
 */
public final class RecordCodec {
    static final int HEADER_BYTES = 96;

    /**
     * Records start at multiples of this page size, which is also the step when searching for a
     * header.
     */
    public static final int ALIGNMENT_BYTES = 4096;

    private static final int MAGIC = 0x43595853;
    private static final byte VERSION = 1;
    private static final byte PADDING = 3;
    private static final int STREAMED = 1;
    private static final int WIPED = 2;
    private static final int FLAGS_OFFSET = 88;
    private static final int CRC_OFFSET = HEADER_BYTES - Integer.BYTES;

    static {
        int tableMax = ShardLimits.blockCount(ShardLimits.SHARD_SIZE_BYTES_MAX) * Integer.BYTES;
        // Reading one page must yield all of a record's metadata.
        if (HEADER_BYTES + tableMax > ALIGNMENT_BYTES) {
            throw new AssertionError("header and block checksums exceed a page");
        }
    }

    private RecordCodec() {}

    /** Returns the padded size of a record with a payload of {@code sizeBytes}. */
    public static long recordBytes(int sizeBytes, boolean streamed) {
        return roundUpToPage(payloadOffset(sizeBytes, streamed) + sizeBytes);
    }

    static int payloadOffset(int sizeBytes, boolean streamed) {
        return streamed ? ALIGNMENT_BYTES : headerBytes(sizeBytes);
    }

    /** Returns the size of the header with its block checksums. */
    static int headerBytes(int sizeBytes) {
        return HEADER_BYTES + ShardLimits.blockCount(sizeBytes) * Integer.BYTES;
    }

    /** Rounds a size up to a multiple of {@link #ALIGNMENT_BYTES}. */
    public static int roundUpToPage(int bytes) {
        return (bytes + ALIGNMENT_BYTES - 1) & -ALIGNMENT_BYTES;
    }

    /**
     * Writes the header and block checksums ({@link #headerBytes} bytes).
     *
     * @param at the record's position in the log
     * @param crcs CRC32C of each payload block
     */
    static void encode(RecordHeader header, LogPoint at, int[] crcs, ByteBuffer out) {
        if (crcs.length != ShardLimits.blockCount(header.sizeBytes())) {
            throw new IllegalArgumentException(crcs.length + " block checksums for " + header);
        }
        int start = out.position();
        UUID stream = header.shard().chunk().stream().value();
        out.putInt(MAGIC)
                .put(VERSION)
                .put(header.kind().code())
                .putShort((short) 0)
                .putShort((short) 0)
                .putShort((short) header.shard().index())
                .putInt(header.shard().chunk().index())
                .putLong(stream.getMostSignificantBits())
                .putLong(stream.getLeastSignificantBits())
                .putInt(header.sizeBytes())
                .putInt(Math.toIntExact(at.offset() / ALIGNMENT_BYTES))
                .putLong(at.segment())
                .putLong(header.atMs())
                .put(header.blake3().toBuffer())
                .putInt(header.streamed() ? STREAMED : 0)
                .putInt(0);
        for (int crc : crcs) {
            out.putInt(crc);
        }
        out.putInt(start + CRC_OFFSET, headerCrc(out, start, crcs.length));
    }

    /**
     * Decodes the header at the buffer's position without advancing it.
     *
     * @param at the log position from which the bytes were read
     * @return the header, or empty if it is invalid, fails its checksum or belongs to another
     *     position
     */
    static Optional<RecordHeader> decode(ByteBuffer source, LogPoint at) {
        ByteBuffer in = source.slice();
        if (in.remaining() < HEADER_BYTES || in.getInt() != MAGIC || in.get() != VERSION) {
            return Optional.empty();
        }
        Optional<RecordKind> kind = RecordKind.ofCode(in.get());
        int sizeBytes = in.getInt(32);
        int shardIndex = Short.toUnsignedInt(in.getShort(10));
        int chunkIndex = in.getInt(12);
        boolean inBounds =
                sizeBytes >= 0
                        && sizeBytes <= ShardLimits.SHARD_SIZE_BYTES_MAX
                        && shardIndex < RedundancyScheme.SHARDS_MAX
                        && chunkIndex >= 0;
        if (kind.isEmpty()
                || !inBounds
                || (kind.get() == RecordKind.TOMBSTONE && sizeBytes != 0)
                || !isAt(in, at)) {
            return Optional.empty();
        }
        int blockCount = ShardLimits.blockCount(sizeBytes);
        if (in.capacity() < HEADER_BYTES + blockCount * Integer.BYTES
                || in.getInt(CRC_OFFSET) != headerCrc(in, 0, blockCount)) {
            return Optional.empty();
        }
        StreamId stream = new StreamId(new UUID(in.getLong(16), in.getLong(24)));
        ShardId shard = new ShardId(new ChunkId(stream, chunkIndex), shardIndex);
        Bytes blake3 = Bytes.copyOf(in.slice(56, ShardLimits.HASH_SIZE_BYTES));
        boolean streamed = (in.getInt(FLAGS_OFFSET) & STREAMED) != 0;
        return Optional.of(
                new RecordHeader(kind.get(), shard, sizeBytes, blake3, in.getLong(48), streamed));
    }

    /** Writes a header that marks {@code lengthBytes} from {@code at}, whole pages, as unused. */
    static void encodePadding(LogPoint at, int lengthBytes, ByteBuffer out) {
        int start = out.position();
        out.put(new byte[HEADER_BYTES])
                .putInt(start, MAGIC)
                .put(start + 4, VERSION)
                .put(start + 5, PADDING)
                .putInt(start + 32, lengthBytes)
                .putInt(start + 36, Math.toIntExact(at.offset() / ALIGNMENT_BYTES))
                .putLong(start + 40, at.segment());
        out.putInt(start + CRC_OFFSET, headerCrc(out, start, 0));
    }

    /** Returns the length of the padding at the buffer's position, or 0 if there is none. */
    static int decodePadding(ByteBuffer source, LogPoint at) {
        ByteBuffer in = source.slice();
        boolean valid =
                in.remaining() >= HEADER_BYTES
                        && in.getInt(0) == MAGIC
                        && in.get(4) == VERSION
                        && in.get(5) == PADDING
                        && isAt(in, at)
                        && in.getInt(32) > 0
                        && in.getInt(32) % ALIGNMENT_BYTES == 0
                        && in.getInt(CRC_OFFSET) == headerCrc(in, 0, 0);
        return valid ? in.getInt(32) : 0;
    }

    /** Flags the first page of a record as wiped, and zeroes the payload in it. */
    static void wipe(ByteBuffer page, RecordHeader header) {
        int headerBytes = headerBytes(header.sizeBytes());
        page.put(headerBytes, new byte[ALIGNMENT_BYTES - headerBytes]);
        page.putInt(FLAGS_OFFSET, page.getInt(FLAGS_OFFSET) | WIPED);
        page.putInt(CRC_OFFSET, headerCrc(page, 0, ShardLimits.blockCount(header.sizeBytes())));
    }

    /** Returns whether the valid header at index 0 belongs to a record without its payload. */
    static boolean isWiped(ByteBuffer page) {
        return (page.getInt(FLAGS_OFFSET) & WIPED) != 0;
    }

    private static boolean isAt(ByteBuffer header, LogPoint at) {
        return header.getInt(36) == at.offset() / ALIGNMENT_BYTES
                && header.getLong(40) == at.segment();
    }

    /** Returns the checksums of {@code count} blocks of the record at the buffer's position. */
    static int[] crcs(ByteBuffer record, int firstBlock, int count) {
        int[] crcs = new int[count];
        int start = record.position() + HEADER_BYTES + firstBlock * Integer.BYTES;
        for (int block = 0; block < count; block++) {
            crcs[block] = record.getInt(start + block * Integer.BYTES);
        }
        return crcs;
    }

    static int headerCrc(ByteBuffer record, int start, int blockCount) {
        CRC32C crc = new CRC32C();
        crc.update(record.slice(start, CRC_OFFSET));
        crc.update(record.slice(start + HEADER_BYTES, blockCount * Integer.BYTES));
        return (int) crc.getValue();
    }
}
