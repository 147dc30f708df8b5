package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.row.PackRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import org.jspecify.annotations.Nullable;

/**
 * Decides which streams a purge must wait for: all that may hold bytes which could no longer be
 * read when it began. Times are log time in Unix ms.
 *
 * @param purgeMs when the purge began
 * @param expiredMs versions that were removed before this time had left the history by then
 * @param leaseEndMs uncommitted data counts if its lease ends by this time. That includes every
 *     pack, which may hold a copy of any object, but no long upload.
 */
public record RemnantRules(long purgeMs, long expiredMs, long leaseEndMs) {
    /**
     * Returns whether a stream is in the index of suspects. Other remnants are found by their due
     * time or as expired packs.
     */
    public static boolean isSuspect(@Nullable StreamRow row) {
        if (row == null) {
            return false;
        }
        PackRow pack = row.pack();
        return switch (row.phase()) {
            case KEPT ->
                    pack == null
                            ? !isAccounted(row) && row.leaseEndMs() > 0
                            : pack.purgedMs() > 0 || pack.hasUnclaimed();
            case RELEASED -> true;
            case GONE -> false;
        };
    }

    /** Returns whether a stream is placed or committed, and not being deleted. */
    public static boolean isAccounted(@Nullable StreamRow row) {
        return row != null
                && !StreamFold.isBeingDeleted(row)
                && (row.placed() || !row.sources().isEmpty());
    }

    /**
     * Returns why the purge must wait for a stream, or null if it need not.
     *
     * @param watermarkMs the log time that all object partitions have reached
     */
    public @Nullable RemnantKind classify(StreamRow row, long watermarkMs) {
        if (row.phase() != StreamPhase.KEPT) {
            return row.phase() == StreamPhase.RELEASED && !row.isOwned()
                    ? RemnantKind.DELETING
                    : null;
        }
        if (!isAccounted(row)) {
            return RemnantKind.UNPLACED;
        }
        boolean isUncommitted =
                StreamFold.awaitsCommit(row)
                        && row.placed()
                        && row.leaseEndMs() > 0
                        && row.leaseEndMs() <= leaseEndMs;
        if (isUncommitted && row.leaseEndMs() >= watermarkMs) {
            return RemnantKind.LEASED;
        }
        PackRow pack = row.pack();
        if (pack == null) {
            boolean isExpired =
                    !row.isOwned()
                            && !row.sources().isEmpty()
                            && row.historyMs() < Math.max(1, expiredMs);
            return isUncommitted || isExpired ? RemnantKind.RETAINED : null;
        }
        boolean isPurged = pack.purgedMs() > 0 && pack.sinceMs() <= purgeMs;
        boolean isExpired = pack.staleMs() > 0 && pack.staleMs() < expiredMs;
        if (!isUncommitted && !isPurged && !isExpired) {
            return null;
        }
        return row.isOwned() || row.releasedMs() >= Math.max(1, expiredMs)
                ? RemnantKind.SHARED
                : RemnantKind.RETAINED;
    }
}
