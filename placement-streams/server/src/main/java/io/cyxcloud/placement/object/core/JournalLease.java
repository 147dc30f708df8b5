package io.cyxcloud.placement.object.core;

import java.nio.ByteBuffer;

/**
 * Bounds a parent's journal between two rounds of the copy. While the copy runs, writes wait for
 * it. If it stalls, they continue, and the journal is eventually given up.
 *
 * @param offset that of the command that began or renewed the lease
 * @param renewedMs the brokers' time of the renewal, Unix ms; 0 before the first
 * @param usedBytes the space in pages that the changes since then need
 */
public record JournalLease(long offset, long renewedMs, long usedBytes) {
    /** Several minutes of a partition's highest load, so a failover does not restart the copy. */
    public static final long COMMANDS_MAX = 2_000_000;

    /** Less than half of a round's four pages, because a new row may be copied twice. */
    private static final long USED_BYTES_MAX = 384 << 10;

    /** A page also ends after 2,000 rows. */
    private static final int ROW_BYTES_MIN = 128;

    private static final long WAIT_MS_MAX = 5_000;

    public static JournalLease fromRow(byte[] row) {
        ByteBuffer fields = ByteBuffer.wrap(row);
        return new JournalLease(fields.getLong(), fields.getLong(), fields.getLong());
    }

    public byte[] toRow() {
        ByteBuffer row = ByteBuffer.allocate(3 * Long.BYTES);
        return row.putLong(offset).putLong(renewedMs).putLong(usedBytes).array();
    }

    public JournalLease plus(int rowBytes) {
        return new JournalLease(offset, renewedMs, usedBytes + Math.max(ROW_BYTES_MIN, rowBytes));
    }

    public boolean delaysWrites(long nowMs) {
        return usedBytes > USED_BYTES_MAX && Math.abs(nowMs - renewedMs) < WAIT_MS_MAX;
    }

    public boolean hasEnded(long commandOffset) {
        return commandOffset - offset > COMMANDS_MAX;
    }
}
