package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.PackRelease;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.chunk.StreamEvent.PackReleased;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.row.PackMemberRow;
import io.cyxcloud.placement.row.PackRow;
import io.cyxcloud.placement.row.SourcePosition;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Folds the references and releases of a pack's members into the pack's totals, and decides when
 * the pack is compacted and deleted. The caller stores the member rows; they make repeated events
 * harmless.
 *
 * <p>A pack without owners is kept until all of these have passed:
 *
 * <ul>
 *   <li>its lease, unless every entry was referenced;
 *   <li>the history window of each removed member that is still in it;
 *   <li>a grace period after the last relocation;
 *   <li>after a relocation that was not early, the history window from when its first member was
 *       removed or left, so that an imported log export finds its objects. A purge cancels this
 *       wait.
 * </ul>
 */
public final class PackFold {
    private static final long MINUTE_MS = 60_000;

    private PackFold() {}

    /** Adds a member that had no row. */
    public static PackRow referenced(@Nullable PackRow before, PackReferenced event) {
        PackRow pack = before != null ? before : unreferenced(event);
        BitSet unclaimed = BitSet.valueOf(pack.unclaimed().toBuffer());
        boolean claims = unclaimed.get(event.index()); // A restored version shares an entry.
        unclaimed.clear(event.index());
        int added = event.removedMs() == 0 ? 1 : 0;
        long liveBytes = pack.liveBytes() + added * event.lengthBytes();
        long claimedBytes = pack.claimedBytes() + (claims ? event.lengthBytes() : 0);
        return new PackRow(
                Bytes.copyOf(unclaimed.toByteArray()),
                pack.small(),
                pack.ownerCount() + added,
                liveBytes,
                claimedBytes,
                Math.min(pack.sinceMs(), event.atMs()),
                garbageMs(pack, liveBytes, claimedBytes, event.atMs()),
                pack.purgedMs(),
                pack.relocatedMs(),
                pack.relocatedLateMs(),
                earliest(pack.staleMs(), event.removedMs()));
    }

    /**
     * Applies a release.
     *
     * @param member the row that the event names; null after a repetition or for a former member
     */
    public static PackRow released(
            PackRow pack, PackReleased event, @Nullable PackMemberRow member) {
        int ownerCount = pack.ownerCount();
        long liveBytes = pack.liveBytes();
        if (member != null && event.removedMs() == 0) {
            ownerCount--;
            liveBytes -= member.lengthBytes();
        }
        PackRelease cause = event.cause();
        boolean isLate = cause == PackRelease.RELOCATED;
        return new PackRow(
                pack.unclaimed(),
                pack.small(),
                ownerCount,
                liveBytes,
                pack.claimedBytes(),
                pack.sinceMs(),
                garbageMs(pack, liveBytes, pack.claimedBytes(), event.atMs()),
                Math.max(pack.purgedMs(), cause == PackRelease.PURGED ? event.atMs() : 0),
                Math.max(
                        pack.relocatedMs(),
                        isLate || cause == PackRelease.RELOCATED_EARLY ? event.atMs() : 0),
                Math.max(pack.relocatedLateMs(), isLate ? event.atMs() : 0),
                earliest(pack.staleMs(), event.atMs()));
    }

    /**
     * Returns the stream's row with these totals, the history trims applied, and its next due time.
     *
     * @param removedMs the latest removal of a member that is not {@link #isTrimmed}, Unix ms; 0 if
     *     there is none or the pack has an owner
     * @param trims the latest trim of each object partition, by partition
     */
    public static StreamRow settled(
            StreamRow row,
            PackRow pack,
            long removedMs,
            Map<Integer, HistoryTrimmed> trims,
            GarbageLimits limits) {
        long trimmedMs = pack.ownerCount() > 0 ? -1 : Long.MAX_VALUE;
        long backedUpMs = trimmedMs;
        for (SourcePosition source : row.sources()) {
            HistoryTrimmed trim = trims.get(source.partition());
            trimmedMs = Math.min(trimmedMs, trim == null ? -1 : trim.beforeMs());
            backedUpMs = Math.min(backedUpMs, trim == null ? -1 : trim.backedUpMs());
        }
        boolean isBackedUp = pack.relocatedMs() <= backedUpMs && backedUpMs > 0;
        // A purge cannot tell whose bytes an uncommitted or trimmed entry holds.
        boolean isPurged = isBackedUp && (pack.hasUnclaimed() || pack.staleMs() < trimmedMs);
        PackRow trimmed =
                pack.withTimes(
                        pack.garbageMs(),
                        isBackedUp || pack.relocatedMs() < trimmedMs ? 0 : pack.relocatedMs(),
                        isPurged || pack.relocatedLateMs() < trimmedMs
                                ? 0
                                : pack.relocatedLateMs());
        return StreamFold.withNextDueTime(row.withPack(trimmed, removedMs), limits);
    }

    /** Returns whether a trim has ended the history window of a member removed at a log time. */
    public static boolean isTrimmed(
            PackMemberRow member, long removedMs, Map<Integer, HistoryTrimmed> trims) {
        HistoryTrimmed trim = trims.get(member.source().partition());
        return trim != null
                && member.source().offset() <= trim.offset()
                && removedMs <= trim.beforeMs();
    }

    /** Returns the time from which a reason for compaction applies, Unix ms; 0 if it does not. */
    public static long compactionMs(@Nullable StreamRow row, CompactionReason reason) {
        PackRow pack = row == null ? null : row.pack();
        if (row == null || pack == null || row.phase() != StreamPhase.KEPT) {
            return 0;
        }
        if (reason == CompactionReason.PURGE && pack.purgedMs() > 0) {
            return hasMembers(row) ? pack.purgedMs() : 0;
        }
        long leaseEndMs = pack.hasUnclaimed() && row.placed() ? row.leaseEndMs() : 0;
        return switch (reason) {
            // A compaction has stopped halfway. Whole minutes keep a running one from changing the
            // index with each event.
            case PURGE ->
                    row.isOwned() && pack.relocatedMs() > 0
                            ? (pack.relocatedMs() / MINUTE_MS + 2) * MINUTE_MS
                            : hasMembers(row) ? leaseEndMs : 0;
            // A pack without owners is deleted within the history window anyway.
            case GARBAGE -> row.isOwned() ? pack.garbageMs() : 0;
            case SMALL -> row.isOwned() && pack.small() ? pack.sinceMs() : 0;
            // Also without members, because a purge finds the pack through this index.
            case EXPIRED -> pack.staleMs();
        };
    }

    /** Returns whether a version or the history may still need an entry of the pack. */
    public static boolean hasMembers(StreamRow row) {
        return row.isOwned() || row.releasedMs() > 0;
    }

    /** Returns the time at which a pack without owners may be deleted, or 0 for never. */
    static long retainedUntilMs(StreamRow row, PackRow pack, GarbageLimits limits) {
        long untilMs = 1;
        if (pack.hasUnclaimed()) {
            if (!row.placed() || row.leaseEndMs() == 0) {
                return 0;
            }
            untilMs = row.leaseEndMs() + 1;
        }
        boolean isKeptForExports = pack.purgedMs() == 0 && pack.relocatedLateMs() > 0;
        long historyFromMs = Math.max(row.releasedMs(), isKeptForExports ? pack.staleMs() : 0);
        if (historyFromMs > 0) {
            untilMs = Math.max(untilMs, historyFromMs + limits.historyWindowMs());
        }
        return pack.relocatedMs() > 0
                ? Math.max(untilMs, pack.relocatedMs() + limits.relocationGraceMs())
                : untilMs;
    }

    private static PackRow unreferenced(PackReferenced event) {
        BitSet all = new BitSet();
        all.set(0, event.entryCount());
        return new PackRow(
                Bytes.copyOf(all.toByteArray()),
                event.small(),
                0,
                0,
                0,
                event.atMs(),
                0,
                0,
                0,
                0,
                0);
    }

    /** Returns the earlier of two times, where 0 means none. */
    private static long earliest(long aMs, long bMs) {
        return aMs == 0 || bMs == 0 ? Math.max(aMs, bMs) : Math.min(aMs, bMs);
    }

    /** At a third, compaction copies at most two bytes for each one that it frees. */
    private static long garbageMs(PackRow before, long liveBytes, long claimedBytes, long atMs) {
        if (3 * liveBytes >= 2 * claimedBytes) {
            return 0;
        }
        return before.garbageMs() > 0 ? before.garbageMs() : atMs;
    }
}
