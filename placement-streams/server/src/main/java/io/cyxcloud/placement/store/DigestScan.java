package io.cyxcloud.placement.store;

import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An incremental scan over all rows of a store that keeps changing between steps. Changes behind
 * the cursor are applied to the digest, and changes ahead of it are visited later. The final digest
 * therefore reflects the rows at the instant when the scan ends.
 *
 * <p>Steps and changes are mutually exclusive; see {@link
 * io.cyxcloud.placement.runtime.OpenPartition#readBetweenCommands}.
 */
public final class DigestScan {
    private static final Bytes END = Bytes.wrap(new byte[] {(byte) 0xFF});

    private final RowsDigest digest = new RowsDigest();
    private final DigestFilter filter;
    private Bytes next = Bytes.wrap(new byte[0]);

    public DigestScan(DigestFilter filter) {
        this.filter = filter;
    }

    /**
     * Scans up to {@code rowsMax} more rows.
     *
     * @return whether the scan is complete
     */
    public boolean step(Rows rows, int rowsMax) {
        int[] remaining = {rowsMax};
        rows.scanWithHidden(
                next,
                END,
                (key, row) -> {
                    byte[] content = filter.contentOf(key, row);
                    if (content != null) {
                        digest.add(key.get(), content);
                    }
                    next = StoreKeys.next(key);
                    return --remaining[0] > 0;
                });
        return remaining[0] > 0;
    }

    /**
     * Returns whether the scan has passed the key, so that a change to its row must update the
     * digest.
     */
    boolean hasPassed(Bytes key) {
        return key.compareTo(next) < 0;
    }

    void onRowChanged(Bytes key, byte @Nullable [] before, byte @Nullable [] after) {
        byte[] oldContent = before == null ? null : filter.contentOf(key, before);
        byte[] newContent = after == null ? null : filter.contentOf(key, after);
        if (oldContent != null) {
            digest.remove(key.get(), oldContent);
        }
        if (newContent != null) {
            digest.add(key.get(), newContent);
        }
    }

    public RowsDigest digest() {
        return digest;
    }
}
