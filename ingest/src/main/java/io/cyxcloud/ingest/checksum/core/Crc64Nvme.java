package io.cyxcloud.ingest.checksum.core;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Computes CRC-64/NVME (polynomial 0xAD93D23594C93659, reflected, initial value and final XOR all
 * ones). Short messages use lookup tables only. Longer messages are {@linkplain CrcFold folded}
 * onto their last two KiB, which pass through the tables when the value is requested. Not
 * thread-safe.
 */
public final class Crc64Nvme {
    /**
     * Creating the window and reducing it at the end cost as much as about 5 KiB of table lookups.
     */
    private static final int TABLE_BYTES_MAX = 8 << 10;

    /** The bytes folded before the window moves back to the start of the array. */
    private static final int FOLDED_BYTES = 16 << 10;

    private long register = -1L;
    private int tableBytes;

    /** The folded bytes up to {@link #at}, or null while only the register is in use. */
    private byte @Nullable [] folded;

    private int at;

    /** Adds the buffer's remaining bytes without changing its position. */
    public void update(ByteBuffer data) {
        int count = data.remaining();
        if (folded != null || count > TABLE_BYTES_MAX - tableBytes) {
            fold(data.duplicate());
            return;
        }
        tableBytes += count;
        if (data.hasArray()) {
            int from = data.arrayOffset() + data.position();
            register = CrcTables.update(register, data.array(), from, count);
        } else {
            byte[] copy = new byte[count];
            data.get(data.position(), copy);
            register = CrcTables.update(register, copy, 0, count);
        }
    }

    private void fold(ByteBuffer in) {
        byte[] bytes = folded == null ? window() : folded;
        while (in.hasRemaining()) {
            if (at == bytes.length) {
                at = CrcFold.WINDOW_BYTES;
                System.arraycopy(bytes, bytes.length - at, bytes, 0, at);
            }
            int count = Math.min(in.remaining(), bytes.length - at);
            in.get(bytes, at, count);
            CrcFold.fold(bytes, at, count);
            at += count;
        }
    }

    /**
     * Creates a window equivalent to the register. Its last eight bytes produce the register's
     * value.
     */
    private byte[] window() {
        byte[] bytes = new byte[CrcFold.WINDOW_BYTES + FOLDED_BYTES];
        at = CrcFold.WINDOW_BYTES;
        ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(at - Long.BYTES, CrcTables.before(register));
        folded = bytes;
        return bytes;
    }

    /** Returns the checksum of the bytes added so far. */
    public long value() {
        byte[] bytes = folded;
        return ~(bytes == null
                ? register
                : CrcTables.update(0, CrcFold.unfold(bytes, at), 0, CrcFold.WINDOW_BYTES));
    }
}
