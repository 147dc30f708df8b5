package io.cyxcloud.server.migration.core;

import io.cyxcloud.events.value.RecordCopy;
import io.cyxcloud.server.background.core.JobState;

/**
 * The stored state of the latest migration into a bucket.
 *
 * @param encryptedSource the source's settings and credentials; empty once they are not needed
 * @param deletes whether versions that the source lacks are deleted
 * @param bytesPerSecondMax 0 for no limit
 * @param message why it failed or is waiting; otherwise empty
 * @param lease identifies the run that may update it; empty if there is none
 * @param updatedMs when that run last did, Unix ms
 * @param readThrough whether gateways serve the keys that no client has changed from the source
 * @param mode whether it copies or verifies
 */
public record Migration(
        String endpoint,
        String encryptedSource,
        boolean deletes,
        long bytesPerSecondMax,
        JobState state,
        String message,
        String lease,
        long updatedMs,
        MigrationProgress progress,
        boolean readThrough,
        RunMode mode) {
    /** A run updates the state several times within this. Two runs at once only waste work. */
    private static final long LEASE_MS = 15_000;

    /** Returns whether a console should start a run. The time is Unix ms. */
    public boolean isDue(long nowMs) {
        return state == JobState.RUNNING && !isLeased(nowMs);
    }

    public boolean isLeased(long nowMs) {
        return !lease.isEmpty() && Math.abs(nowMs - updatedMs) <= LEASE_MS;
    }

    public Migration withState(JobState next, String reason) {
        return new Migration(
                endpoint,
                next.hasEnded() && !readThrough ? "" : encryptedSource,
                deletes,
                bytesPerSecondMax,
                next,
                reason,
                lease,
                updatedMs,
                progress,
                readThrough,
                mode);
    }

    public Migration withRate(long bytesPerSecond) {
        return RecordCopy.with(this, "bytesPerSecondMax", bytesPerSecond);
    }

    public Migration withProgress(String holder, long nowMs, MigrationProgress reached) {
        return new Migration(
                endpoint,
                encryptedSource,
                deletes,
                bytesPerSecondMax,
                state,
                message,
                holder,
                nowMs,
                reached,
                readThrough,
                mode);
    }

    /** Returns whether every key and setting was copied. */
    public boolean hasCopiedAll() {
        return state == JobState.FINISHED && progress.totals().problems() == 0;
    }

    /** Ends the read-through, and the migration. */
    public Migration detached(JobState last) {
        return RecordCopy.with(this, "readThrough", false).withState(last, "");
    }
}
