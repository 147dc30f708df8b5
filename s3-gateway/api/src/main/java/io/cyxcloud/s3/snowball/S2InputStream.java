package io.cyxcloud.s3.snowball;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * Decompresses framed Snappy, which minio-java sends, and its extension S2, which minio-go sends.
 * S2 adds larger blocks and copies that repeat the previous offset, so Snappy libraries cannot read
 * it. Not thread-safe.
 *
 * @see <a href="https://github.com/google/snappy/blob/main/framing_format.txt">Framing</a>
 * @see <a href="https://github.com/klauspost/compress/tree/master/s2#format-extensions">S2</a>
 */
final class S2InputStream extends InputStream {
    private static final int BLOCK_BYTES_MAX = 4 << 20;
    private static final int COMPRESSED = 0;
    private static final int UNCOMPRESSED = 1;
    private static final int SKIPPABLE_MIN = 0x80;
    private static final int CRC_MASK = 0xa282ead8;

    private final DataInputStream in;
    private final IntConsumer reserve;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private ByteBuffer block = ByteBuffer.allocate(0);

    /** Creates a stream that passes the bytes by which its buffers grow to {@code reserve}. */
    S2InputStream(InputStream in, IntConsumer reserve) {
        this.in = new DataInputStream(in);
        this.reserve = reserve;
    }

    @Override
    public int read() throws IOException {
        return fill() ? block.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, block.remaining());
        block.get(into, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        while (!block.hasRemaining()) {
            int type = in.read();
            if (type < 0) {
                return false;
            }
            int length =
                    in.readUnsignedByte()
                            | in.readUnsignedByte() << 8
                            | in.readUnsignedByte() << 16;
            if (type >= SKIPPABLE_MIN) {
                in.skipNBytes(length);
                continue;
            }
            require(type == COMPRESSED || type == UNCOMPRESSED);
            int expected = Integer.reverseBytes(in.readInt());
            chunk = sized(chunk, length - Integer.BYTES);
            in.readFully(chunk.array(), 0, chunk.limit());
            if (type == COMPRESSED) {
                decompress();
            } else {
                block = sized(block, chunk.limit()).put(chunk);
            }
            CRC32C crc = new CRC32C();
            crc.update(block.flip().duplicate());
            require(Integer.rotateRight((int) crc.getValue(), 15) + CRC_MASK == expected);
        }
        return true;
    }

    private ByteBuffer sized(ByteBuffer old, int sizeBytes) throws IOException {
        require(sizeBytes >= 0 && sizeBytes <= BLOCK_BYTES_MAX);
        if (sizeBytes <= old.capacity()) {
            return old.clear().limit(sizeBytes);
        }
        reserve.accept(sizeBytes - old.capacity());
        return ByteBuffer.allocate(sizeBytes);
    }

    private void decompress() throws IOException {
        int sizeBytes = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = number(1);
            sizeBytes |= (digit & 0x7f) << shift;
        }
        block = sized(block, sizeBytes);
        int offset = 0;
        while (chunk.hasRemaining()) {
            int tag = number(1);
            int upper = tag >> 2;
            switch (tag & 3) {
                case 0 -> literal(1 + (upper < 60 ? upper : number(upper - 59)));
                case 1 -> {
                    int given = (tag >> 5) << 8 | number(1);
                    offset = given == 0 ? offset : given;
                    copy(offset, 4 + (given == 0 ? repeatLength(upper) : upper & 7));
                }
                default -> {
                    offset = number((tag & 3) == 2 ? 2 : 4);
                    copy(offset, 1 + upper);
                }
            }
        }
        require(!block.hasRemaining());
    }

    private int repeatLength(int code) throws IOException {
        return switch (code) {
            case 5 -> number(1) + 4;
            case 6 -> number(2) + (1 << 8);
            case 7 -> number(3) + (1 << 16);
            default -> code;
        };
    }

    private void literal(int length) throws IOException {
        require(length > 0 && length <= Math.min(chunk.remaining(), block.remaining()));
        block.put(chunk.array(), chunk.position(), length);
        chunk.position(chunk.position() + length);
    }

    private void copy(int offset, int length) throws IOException {
        require(offset > 0 && offset <= block.position() && length <= block.remaining());
        for (int i = 0; i < length; i++) { // The ranges may overlap.
            block.put(block.get(block.position() - offset));
        }
    }

    /** Reads a little-endian integer. */
    private int number(int sizeBytes) throws IOException {
        require(sizeBytes <= chunk.remaining());
        int value = 0;
        for (int i = 0; i < sizeBytes; i++) {
            value |= (chunk.get() & 0xff) << (8 * i);
        }
        return value;
    }

    private static void require(boolean condition) throws IOException {
        if (!condition) {
            throw new IOException("corrupt Snappy or S2 data");
        }
    }
}
