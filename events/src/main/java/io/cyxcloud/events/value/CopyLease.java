package io.cyxcloud.events.value;

/**
 * The period in which a copy of a version that was looked up can be committed by reference.
 *
 * <p>The version existed at {@code readMs}, so its streams are released no earlier. They are then
 * kept until no object partition can accept the copy any more: each has passed the end of the
 * lease, or has fenced earlier copies with a trim or a purge step. The source's partition takes no
 * part in a copy, so a copy does not depend on its log tail.
 *
 * <p>A pack outlives a relocation in the same way, so the lease also covers the restore of a packed
 * version.
 *
 * @param readMs log time of the version's partition at the lookup, Unix ms
 * @param endMs log time after which the commit is rejected, Unix ms
 */
public record CopyLease(long readMs, long endMs) {
    /** Exceeds the 10 minutes by which the log time of an idle partition can lag. */
    public static final long DURATION_MS_MAX = 15 * 60_000;

    /** Returns the lease for a lookup at a log time in Unix ms, given the history window. */
    public static CopyLease startingAt(long readMs, long historyWindowMs) {
        return new CopyLease(readMs, Math.max(1, readMs + durationMs(historyWindowMs) - 1));
    }

    /** Returns how long a stream outlives a release. It never exceeds the history window. */
    public static long durationMs(long historyWindowMs) {
        return Math.min(historyWindowMs, DURATION_MS_MAX);
    }
}
