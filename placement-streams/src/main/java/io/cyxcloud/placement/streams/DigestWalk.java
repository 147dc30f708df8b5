package io.cyxcloud.placement.streams;

import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An incremental scan over all rows of a store that keeps changing between steps. Changes behind the cursor are applied to the digest, and changes ahead of it are visited later. The final digest therefore reflects the rows at the instant when the scan ends.
 * 
 * <p>Steps and changes are mutually exclusive; see {@link OpenPartition#readBetween}.
 */
final class DigestWalk {
    private static final Bytes END = Bytes.wrap(new byte[] {(byte) 0xFF});

    private final RowsDigest digest = new RowsDigest();
    private final DigestedRows digested;
    private Bytes next = Bytes.wrap(new byte[0]);

    DigestWalk(DigestedRows digested) {
        this.digested = digested;
    }

    /**
 * Scans up to {@code rowsMax} more rows.
 * @return whether the scan is complete
 */
    boolean step(Rows rows, int rowsMax) {
        int[] left = {rowsMax};
        rows.scan(
                next,
                END,
                (key, row) -> {
                    byte[] what = digested.of(key, row);
                    if (what != null) {
                        digest.add(key.get(), what);
                    }
                    next = StoreKeys.next(key);
                    return --left[0] > 0;
                });
        return left[0] > 0;
    }

    /**
 * Returns whether the scan has passed the key, so that a change to its row must update the digest.
 */
    boolean hasPassed(Bytes key) {
        return key.compareTo(next) < 0;
    }

    void replaced(Bytes key, byte @Nullable [] before, byte @Nullable [] after) {
        byte[] was = before == null ? null : digested.of(key, before);
        byte[] is = after == null ? null : digested.of(key, after);
        if (was != null) {
            digest.take(key.get(), was);
        }
        if (is != null) {
            digest.add(key.get(), is);
        }
    }

    RowsDigest digest() {
        return digest;
    }
}
