package io.cyxcloud.placement.store.live;

import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Where a store stands in its changelog. Applying the committed records from {@code next} to the
 * end gives the current state.
 *
 * @param next the store has all committed records before this offset
 * @param markerFollows whether {@code next} is the offset of a commit marker, which the broker may
 *     not have written yet, or may have truncated
 * @param anchorOffset the highest record that the store may have; -1 if unknown. It is above {@code
 *     next} if writes continued while a snapshot was taken
 * @param anchorChecksum the {@link #checksum} of that record
 */
record ChangelogPosition(long next, boolean markerFollows, long anchorOffset, int anchorChecksum) {
    static final ChangelogPosition START = at(0);

    ChangelogPosition {
        if (next < 0 || anchorOffset < -1) {
            throw new IllegalArgumentException("offsets " + next + " and " + anchorOffset);
        }
    }

    /** Returns the position of a checkpoint's image. */
    static ChangelogPosition at(long next) {
        return new ChangelogPosition(next, false, -1, 0);
    }

    /** Returns the CRC-32C of a changelog record. */
    static int checksum(byte @Nullable [] key, byte @Nullable [] value) {
        CRC32C crc = new CRC32C();
        if (key != null) {
            crc.update(key);
        }
        if (value != null) {
            crc.update(value);
        }
        return (int) crc.getValue();
    }

    /** Returns the position after a record. */
    ChangelogPosition after(long offset, int checksum, boolean endsTransaction) {
        ChangelogPosition moved =
                new ChangelogPosition(offset + 1, endsTransaction, offset, checksum);
        return anchorOffset > offset ? moved.withAnchorOf(this) : moved;
    }

    /** Returns the position after offsets that have no committed record. */
    ChangelogPosition skipTo(long offset) {
        return at(offset).withAnchorOf(this);
    }

    ChangelogPosition withAnchorOf(ChangelogPosition other) {
        return new ChangelogPosition(next, markerFollows, other.anchorOffset, other.anchorChecksum);
    }

    /** Returns the first offset that can hold a record that the store still needs. */
    long firstNeeded() {
        return markerFollows ? next + 1 : next;
    }

    /** Returns the lowest end offset that the changelog can have unless it lost records. */
    long endMin() {
        return Math.max(next, anchorOffset + 1);
    }
}
