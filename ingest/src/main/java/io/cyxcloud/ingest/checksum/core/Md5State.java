package io.cyxcloud.ingest.checksum.core;

import static io.cyxcloud.ingest.checksum.core.Md5Compression.BLOCK_BYTES;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The MD5 state of one message after a number of complete blocks. Unlike the JDK's state, it can be
 * advanced both alone and by {@link Md5Lanes}. Not thread-safe.
 */
public final class Md5State {
    /** The block size of {@link #update}. */
    public static final int BLOCK_SIZE_BYTES = BLOCK_BYTES;

    private static final int LENGTH_BYTES = Long.BYTES;

    final int[] words = Md5Compression.initialState();
    private long blocks;

    /** Hashes {@code count} complete 64-byte blocks. */
    public void update(byte[] in, int from, int count) {
        Md5Compression.compress(words, in, from, count);
        addBlockCount(count);
    }

    void addBlockCount(int count) {
        blocks += count;
    }

    /**
     * Returns the 16-byte MD5 digest. The state must not be used afterwards.
     *
     * @param in holds the rest of the message, of any length
     */
    public byte[] digest(byte[] in, int from, int count) {
        int fullBlocks = count / BLOCK_BYTES;
        update(in, from, fullBlocks);
        int rest = count - fullBlocks * BLOCK_BYTES;
        long bits = (blocks * BLOCK_BYTES + rest) * Byte.SIZE;
        int padded = rest + 1 + LENGTH_BYTES <= BLOCK_BYTES ? BLOCK_BYTES : 2 * BLOCK_BYTES;
        ByteBuffer last =
                ByteBuffer.allocate(padded)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(in, from + fullBlocks * BLOCK_BYTES, rest)
                        .put((byte) 0x80)
                        .putLong(padded - LENGTH_BYTES, bits);
        Md5Compression.compress(words, last.array(), 0, padded / BLOCK_BYTES);
        ByteBuffer digest =
                ByteBuffer.allocate(words.length * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        digest.asIntBuffer().put(words);
        return digest.array();
    }
}
