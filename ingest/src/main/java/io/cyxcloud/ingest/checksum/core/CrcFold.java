package io.cyxcloud.ingest.checksum.core;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Folds a message onto its last bytes using a sparse multiple of the CRC-64/NVME polynomial. The
 * polynomial divides a sum of eight powers x^(8e), so a byte can be removed and XORed into seven
 * later positions without changing the remainder. After all preceding bytes are folded, position i
 * holds
 *
 * <pre>S[i] = M[i] ^ S[i - D1] ^ ... ^ S[i - D7]</pre>
 *
 * and the last {@link #WINDOW_BYTES} bytes of S determine the checksum. This needs no tables or
 * carry-less multiplication, only XOR of words, which the compiler vectorizes. The Vector API is no
 * faster.
 *
 * <p>Folding by a multiple with few terms comes from Chorba (Russell et al., 2024). Using a
 * multiple in bytes instead of bits avoids shifts. {@code CrcFoldSearch} in the test sources finds
 * the multiple. Among the short multiples, this one has a large minimum distance. That matters
 * because loading data stored one or two vectors earlier at another alignment stalls the CPU until
 * the store completes (half the speed at 92 bytes).
 */
final class CrcFold {
    static final int D1 = 280;
    static final int D2 = 979;
    static final int D3 = 1172;
    static final int D4 = 1598;
    static final int D5 = 1607;
    static final int D6 = 1645;
    static final int D7 = 1740;

    /** The distances at which a removed byte is XORed back in, in ascending order. */
    static final List<Integer> DISTANCES = List.of(D1, D2, D3, D4, D5, D6, D7);

    /** The largest fold distance. */
    static final int WINDOW_BYTES = D7;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private CrcFold() {}

    /**
     * Folds the preceding bytes into each of {@code count} bytes.
     *
     * @param at the first index, at least {@link #WINDOW_BYTES}; earlier bytes must already be
     *     folded
     */
    static void fold(byte[] bytes, int at, int count) {
        int end = at + count;
        int i = at;
        for (; i <= end - Long.BYTES; i += Long.BYTES) {
            long folded =
                    (long) LONGS.get(bytes, i)
                            ^ (long) LONGS.get(bytes, i - D1)
                            ^ (long) LONGS.get(bytes, i - D2)
                            ^ (long) LONGS.get(bytes, i - D3)
                            ^ (long) LONGS.get(bytes, i - D4)
                            ^ (long) LONGS.get(bytes, i - D5)
                            ^ (long) LONGS.get(bytes, i - D6)
                            ^ (long) LONGS.get(bytes, i - D7);
            LONGS.set(bytes, i, folded);
        }
        for (; i < end; i++) {
            bytes[i] ^=
                    (byte)
                            (bytes[i - D1]
                                    ^ bytes[i - D2]
                                    ^ bytes[i - D3]
                                    ^ bytes[i - D4]
                                    ^ bytes[i - D5]
                                    ^ bytes[i - D6]
                                    ^ bytes[i - D7]);
        }
    }

    /**
     * Returns a window-sized message with the same remainder as all folded bytes.
     *
     * @param end the end of the folded bytes; folds within the last window are undone
     */
    static byte[] unfold(byte[] bytes, int end) {
        int from = end - WINDOW_BYTES;
        byte[] message = new byte[WINDOW_BYTES];
        System.arraycopy(bytes, from, message, 0, WINDOW_BYTES);
        for (int distance : DISTANCES) {
            add(bytes, from, message, distance);
        }
        return message;
    }

    private static void add(byte[] bytes, int from, byte[] message, int distance) {
        int i = distance;
        for (; i <= message.length - Long.BYTES; i += Long.BYTES) {
            long sum = (long) LONGS.get(message, i) ^ (long) LONGS.get(bytes, from + i - distance);
            LONGS.set(message, i, sum);
        }
        for (; i < message.length; i++) {
            message[i] ^= bytes[from + i - distance];
        }
    }
}
