package io.cyxcloud.events.log;

import java.util.HexFormat;

/**
 * An inclusive range of the keys of {@link StateRow}s. The bounds are in hexadecimal, which sorts
 * like the keys. A long key stands for all keys that begin with its first 256 bytes.
 */
public record KeyRange(String first, String last) {
    private static final int KEY_BYTES_MAX = 256;
    private static final HexFormat HEX = HexFormat.of();

    public static KeyRange of(byte[] first, byte[] last) {
        return new KeyRange(bound(first), bound(last));
    }

    public static KeyRange of(byte[] key) {
        String bound = bound(key);
        return new KeyRange(bound, bound);
    }

    /** Returns a key that no key of the range is below. */
    public byte[] floor() {
        return HEX.parseHex(first);
    }

    /** Returns a key that no key of the range is above. No key may begin with 0xFF. */
    public byte[] ceiling() {
        byte[] key = HEX.parseHex(last);
        if (key.length == KEY_BYTES_MAX) {
            int index = key.length - 1;
            while (++key[index] == 0) {
                index--;
            }
        }
        return key;
    }

    private static String bound(byte[] key) {
        return HEX.formatHex(key, 0, Math.min(key.length, KEY_BYTES_MAX));
    }
}
