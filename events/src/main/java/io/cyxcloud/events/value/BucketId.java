package io.cyxcloud.events.value;

import java.util.UUID;

/**
 * Identifies a bucket for its lifetime. A bucket re-created under the same name gets a new id.
 *
 * <p>The high 64 bits are the <i>family</i>, which a bucket shares with its snapshots and forks. A
 * key is in the same partition throughout a family. The low 64 bits of an ordinary id start with
 * the UUID variant, binary 10.
 */
public record BucketId(UUID value) {
    private static final long RETAINED_BIT = 1L << 62;
    private static final long SNAPSHOT_TAG = 0x1A5E11L;
    private static final int SNAPSHOT_ID_BITS = 40;

    public long family() {
        return value.getMostSignificantBits();
    }

    /** Returns the id of a new fork. */
    public BucketId newFork(UUID random) {
        return withLow(random.getLeastSignificantBits());
    }

    /** Returns the id of a new snapshot. */
    public BucketId newSnapshot(UUID random) {
        return withLow(
                SNAPSHOT_TAG << SNAPSHOT_ID_BITS
                        | (random.getLeastSignificantBits() & ((1L << SNAPSHOT_ID_BITS) - 1)));
    }

    public boolean isSnapshot() {
        return value.getLeastSignificantBits() >>> SNAPSHOT_ID_BITS == SNAPSHOT_TAG;
    }

    /** Returns the hidden bucket with the replaced objects that this bucket's clones need. */
    public BucketId retained() {
        return withLow(value.getLeastSignificantBits() | RETAINED_BIT);
    }

    /** Reverses {@link #retained}. Any other id stays as it is. */
    public BucketId visible() {
        return withLow(value.getLeastSignificantBits() & ~RETAINED_BIT);
    }

    private BucketId withLow(long bits) {
        return new BucketId(new UUID(family(), bits));
    }

    @Override
    public String toString() {
        return value.toString();
    }

    public boolean isRetained() {
        return !equals(visible());
    }
}
