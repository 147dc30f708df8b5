package io.cyxcloud.placement.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A blocked Bloom filter that sets four bits per key within one cache line (Putze, Sanders,
 * Singler: Cache-, Hash- and Space-Efficient Bloom Filters, 2007). False positives are rare up to
 * ten million keys and increase beyond that. Not thread-safe.
 */
final class BlockedBloomFilter {
    private static final int WORDS = 1 << 21; // 16 MiB
    private static final int WORDS_PER_LINE = 8;
    private static final int PROBES = 4;
    private static final int BITS_PER_PROBE = 9; // Selects one of the 512 bits in a line.
    private static final VarHandle WORD =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long[] words = new long[WORDS];

    void add(byte[] key) {
        long hash = hash(key);
        int line = line(hash);
        for (int i = 0; i < PROBES; i++) {
            int bit = bit(hash, i);
            words[line + (bit >>> 6)] |= 1L << bit;
        }
    }

    /** Returns false only if the key was never added. */
    boolean mightContain(byte[] key) {
        long hash = hash(key);
        int line = line(hash);
        for (int i = 0; i < PROBES; i++) {
            int bit = bit(hash, i);
            if ((words[line + (bit >>> 6)] & 1L << bit) == 0) {
                return false;
            }
        }
        return true;
    }

    private static int line(long hash) {
        return (int) (hash >>> 40) % (WORDS / WORDS_PER_LINE) * WORDS_PER_LINE;
    }

    private static int bit(long hash, int probe) {
        return (int) (hash >>> (probe * BITS_PER_PROBE)) & ((1 << BITS_PER_PROBE) - 1);
    }

    /**
     * Hashes eight bytes at a time. Each step mixes the high bits down, because keys differ in few
     * bytes.
     */
    private static long hash(byte[] key) {
        long hash = key.length;
        int at = 0;
        for (; at <= key.length - Long.BYTES; at += Long.BYTES) {
            hash = mix(hash ^ (long) WORD.get(key, at));
        }
        long rest = 0;
        for (; at < key.length; at++) {
            rest = rest << Byte.SIZE | (key[at] & 0xFF);
        }
        return mix(mix(hash ^ rest));
    }

    private static long mix(long bits) {
        long product = bits * 0xD6E8FEB86659FD93L;
        return product ^ (product >>> 32);
    }
}
