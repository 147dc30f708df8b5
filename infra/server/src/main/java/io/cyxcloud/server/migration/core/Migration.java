package io.cyxcloud.server.migration.core;

import io.cyxcloud.events.value.RecordCopy;

/**
 * The stored state of the latest migration into a bucket.
 *
 * @param encryptedSource the source's settings and credentials; empty once the migration has ended
 * @param deletes whether versions that the source lacks are deleted
 * @param bytesPerSecondMax 0 for no limit
 * @param message why it failed or is waiting; otherwise empty
 * @param lease identifies the run that may update it; empty if there is none
 * @param updatedMs when that run last did, Unix ms
 */
public record Migration(
        String endpoint,
        String encryptedSource,
        boolean deletes,
        long bytesPerSecondMax,
        MigrationState state,
        String message,
        String lease,
        long updatedMs,
        MigrationProgress progress) {
    /** A run updates the state several times within this. Two runs at once only waste work. */
    private static final long LEASE_MS = 15_000;

    /** Returns whether a console should start a run. The time is Unix ms. */
    public boolean isDue(long nowMs) {
        return state == MigrationState.RUNNING && !isLeased(nowMs);
    }

    public boolean isLeased(long nowMs) {
        return !lease.isEmpty() && Math.abs(nowMs - updatedMs) <= LEASE_MS;
    }

    public Migration withState(MigrationState next, String reason) {
        return new Migration(
                endpoint,
                next.hasEnded() ? "" : encryptedSource,
                deletes,
                bytesPerSecondMax,
                next,
                reason,
                lease,
                updatedMs,
                progress);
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
                reached);
    }
}
