package io.cyxcloud.tools.salvage;

/**
 * The result of a salvage run.
 *
 * @param streamCount streams that have shards
 * @param unlabelledCount streams without a readable label: they have too few shards or another key,
 *     or hold annotations
 * @param incompleteCount truncated streams, from interrupted writes or lost final chunks
 * @param loggedCount inline versions found in a copy of the log
 * @param objectCount objects assembled from the inline versions, the packs and the remaining
 *     streams
 * @param versionCount versions restored
 * @param byteCount bytes restored
 * @param failedCount versions that could not be restored; each was reported
 * @param backupFailed whether the log has a backup that could not be read completely
 */
public record SalvageReport(
        long streamCount,
        long unlabelledCount,
        long incompleteCount,
        long loggedCount,
        long objectCount,
        long versionCount,
        long byteCount,
        long failedCount,
        boolean backupFailed) {
    /** Returns whether the backup, if any, was read and every identified version was restored. */
    public boolean isComplete() {
        return failedCount == 0 && !backupFailed;
    }

    /** Returns the number of streams that may or may not be objects, and were not restored. */
    public long unidentifiedCount() {
        return unlabelledCount + incompleteCount;
    }
}
