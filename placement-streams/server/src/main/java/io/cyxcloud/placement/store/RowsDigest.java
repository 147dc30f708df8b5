package io.cyxcloud.placement.store;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.value.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * An incremental digest of a set of rows: the word-wise sum of their SHA-256 hashes. Rows can be
 * added and removed. It detects accidental differences, but is not secure against deliberately
 * constructed collisions. Not thread-safe.
 */
public final class RowsDigest {
    private static final int WORDS = 4;

    private final MessageDigest sha = MessageDigests.sha256();
    private final long[] sum = new long[WORDS];
    private long rowCount;
    private long rowBytes;

    RowsDigest() {}

    void add(byte[] key, byte[] row) {
        change(key, row, 1);
    }

    void remove(byte[] key, byte[] row) {
        change(key, row, -1);
    }

    public long rowCount() {
        return rowCount;
    }

    public long rowBytes() {
        return rowBytes;
    }

    public Bytes value() {
        ByteBuffer out = ByteBuffer.allocate(WORDS * Long.BYTES);
        for (long word : sum) {
            out.putLong(word);
        }
        return Bytes.copyOf(out.array());
    }

    private void change(byte[] key, byte[] row, int sign) {
        // Prefix the key length, so that the boundary between key and row is unambiguous.
        sha.update((byte) (key.length >> 8));
        sha.update((byte) key.length);
        sha.update(key);
        ByteBuffer hash = ByteBuffer.wrap(sha.digest(row));
        for (int i = 0; i < WORDS; i++) {
            sum[i] += sign * hash.getLong();
        }
        rowCount += sign;
        rowBytes += sign * (long) (key.length + row.length);
    }
}
