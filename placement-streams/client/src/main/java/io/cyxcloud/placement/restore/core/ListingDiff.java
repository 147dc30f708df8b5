package io.cyxcloud.placement.restore.core;

import io.cyxcloud.events.query.ListedObject;
import io.cyxcloud.placement.listing.core.Listing;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the differences between two listings of a bucket in key order. The merge reads each
 * listing once and buffers one entry of each. An object that has been current since the past time
 * is not a change. Not thread-safe.
 */
public final class ListingDiff implements Iterator<KeyChange> {
    private final Iterator<ListedObject> past;
    private final Iterator<ListedObject> present;
    private final BiPredicate<ListedObject, ListedObject> isUnchanged;
    private @Nullable ListedObject pastHead;
    private @Nullable ListedObject presentHead;
    private @Nullable KeyChange next;
    private long scannedCount;

    /**
     * Starts the comparison.
     *
     * @param past the past listing, sorted by key
     * @param present the current listing, sorted by key
     * @param timeMs the log time of the past listing, Unix ms
     */
    public ListingDiff(Iterator<ListedObject> past, Iterator<ListedObject> present, long timeMs) {
        this(past, present, (_, now) -> now.sinceMs() <= timeMs);
    }

    /** Starts the comparison of a snapshot with its bucket, or with another snapshot of it. */
    public ListingDiff(Iterator<ListedObject> past, Iterator<ListedObject> present) {
        this(past, present, ListedObject::equals);
    }

    private ListingDiff(
            Iterator<ListedObject> past,
            Iterator<ListedObject> present,
            BiPredicate<ListedObject, ListedObject> isUnchanged) {
        this.past = past;
        this.present = present;
        this.isUnchanged = isUnchanged;
        this.pastHead = nextOrNull(past);
        this.presentHead = nextOrNull(present);
    }

    /** Returns the number of keys compared so far, changed or not. */
    public long scannedCount() {
        return scannedCount;
    }

    @Override
    public boolean hasNext() {
        while (next == null && (pastHead != null || presentHead != null)) {
            next = step();
            scannedCount++;
        }
        return next != null;
    }

    @Override
    public KeyChange next() {
        if (!hasNext() || next == null) {
            throw new NoSuchElementException();
        }
        KeyChange change = next;
        next = null;
        return change;
    }

    /** Consumes one key and returns its change, or null if it is unchanged. */
    private @Nullable KeyChange step() {
        ListedObject pastEntry = pastHead;
        ListedObject presentEntry = presentHead;
        int order =
                pastEntry == null
                        ? 1
                        : presentEntry == null
                                ? -1
                                : Listing.compareUtf8(pastEntry.key(), presentEntry.key());
        if (order <= 0) {
            pastHead = nextOrNull(past);
        }
        if (order >= 0) {
            presentHead = nextOrNull(present);
        }
        if (pastEntry != null && order < 0) {
            return new KeyChange.Deleted(pastEntry);
        }
        if (presentEntry != null && order > 0) {
            return new KeyChange.Added(presentEntry);
        }
        return pastEntry == null
                        || presentEntry == null
                        || isUnchanged.test(pastEntry, presentEntry)
                ? null
                : new KeyChange.Overwritten(pastEntry, presentEntry);
    }

    private static @Nullable ListedObject nextOrNull(Iterator<ListedObject> listing) {
        return listing.hasNext() ? listing.next() : null;
    }
}
