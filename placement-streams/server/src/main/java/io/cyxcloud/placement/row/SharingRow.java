package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * The part of a stream's state that lets copies share it. Each reference of a copy has a row of its
 * own, so any number of them fit. Times are log time in Unix ms, and 0 means none.
 *
 * @param origin the key that the stream was written for; null until its reference is folded
 * @param usedMs latest time at which a copy may have looked up a former holder
 * @param copied whether a copy ever referenced the stream
 * @param copyCount number of references that copies hold now
 * @param copyReleasedMs latest release of a copy that the history still has
 */
public record SharingRow(
        @Nullable ObjectName origin,
        long usedMs,
        boolean copied,
        long copyCount,
        long copyReleasedMs) {
    public static final SharingRow NONE = new SharingRow(null, 0, false, 0, 0);

    public SharingRow withCopies(long count, long releasedMs) {
        return new SharingRow(origin, usedMs, copied, count, releasedMs);
    }

    /** Returns this row once no copy that is in flight can be committed any more. */
    public SharingRow fenced() {
        return new SharingRow(origin, 0, copied, copyCount, copyReleasedMs);
    }
}
