package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.chunk.StreamEvent.PackReleased;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.row.SharingRow;
import io.cyxcloud.placement.row.SourcePosition;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Folds placements, references and releases into a stream's row, and decides when the stream is
 * checked and deleted.
 *
 * <p>Time is the lowest watermark of all object partitions, so every reference before it has been
 * folded here. An unreferenced stream whose lease ended before that time is certainly an orphan,
 * because any later commit of it will be rejected.
 *
 * <p>A copy can reference a stream from any object partition, until its {@link CopyLease} ends.
 * Even a purged stream is therefore kept until every partition has passed that lease or has fenced
 * it.
 *
 * <p>The topics are not ordered relative to each other. Once due work has been processed, every
 * interleaving produces the same rows. References from one object partition arrive in command
 * order, and duplicates have no effect.
 */
public final class StreamFold {
    /** The action that is due for a stream. */
    enum Due {
        /** Nothing is due yet. */
        NOTHING,
        /** Check that every chunk has its write quorum and that every shard was acknowledged. */
        CHECK,
        /**
         * Scan the chunks and send delete commands for all shards whose deletion is unconfirmed.
         */
        DELETE,
        /** Remove the stream's row. */
        REMOVE_ROW
    }

    private StreamFold() {}

    /** Returns whether the stream's shards are to be deleted at a log time, in Unix ms. */
    public static boolean isGarbage(StreamRow row, long logMs, GarbageLimits limits) {
        return isBeingDeleted(row) || due(row, logMs, limits) == Due.DELETE;
    }

    /**
     * Returns the chunks that must have their write quorum, because the stream was committed and is
     * kept. That includes a released stream, which is readable during the history window.
     */
    public static CommittedChunks committedChunks(StreamId stream, @Nullable StreamRow row) {
        if (row == null || !isCommitted(row)) {
            return CommittedChunks.NONE;
        }
        int first = ChunkId.of(stream, row.generations().current(), 0).index();
        return new CommittedChunks(first, first + row.chunkCount());
    }

    private static boolean isCommitted(StreamRow row) {
        return row.phase() == StreamPhase.KEPT && !row.sources().isEmpty();
    }

    /** Returns whether the event is a repetition from before the row's last command. */
    public static boolean isOutdated(StreamRow row, StreamEvent.ForStream event) {
        for (SourcePosition source : row.sources()) {
            if (source.partition() == event.partition()) {
                return event.offset() < source.offset();
            }
        }
        return false;
    }

    /** Applies a reference or a release. The caller adds the totals of a pack or of copies. */
    public static StreamRow apply(
            StreamRow row, StreamEvent.ForStream event, GarbageLimits limits) {
        if (isOutdated(row, event)) {
            return row;
        }
        List<SourcePosition> sources = new ArrayList<>(row.sources());
        sources.removeIf(source -> source.partition() == event.partition());
        sources.add(new SourcePosition(event.partition(), event.offset()));
        sources.sort(Comparator.comparingInt(SourcePosition::partition));
        List<OwnerId> owners = row.owners();
        int chunkCount = row.chunkCount();
        long releasedMs = row.releasedMs();
        boolean needsCheck = false;
        switch (event) {
            case StreamReferenced referenced -> {
                needsCheck = row.sources().isEmpty();
                if (referenced.copyId() == 0) {
                    needsCheck = !owners.contains(referenced.owner());
                    owners = with(owners, referenced.owner());
                }
                chunkCount = Math.max(chunkCount, referenced.chunkCount());
            }
            case StreamReleased released -> {
                if (released.copyId() == 0) {
                    owners = without(owners, released.owner());
                    // These owners are versions of one key, which are purged together.
                    releasedMs =
                            released.purged() && owners.isEmpty()
                                    ? 0
                                    : Math.max(releasedMs, released.atMs());
                }
            }
            case PackReferenced _ -> {
                needsCheck = true;
                chunkCount = 1;
            }
            case PackReleased _ -> {}
        }
        StreamRow after =
                new StreamRow(
                        owners,
                        sources,
                        chunkCount,
                        row.leaseEndMs(),
                        row.placed(),
                        needsCheck && row.checkMs() == 0
                                ? event.atMs() + limits.checkAfterMs()
                                : row.checkMs(),
                        releasedMs,
                        row.phase(),
                        row.nextChunk(),
                        row.dueMs(),
                        row.disks(),
                        row.deleteRoundCount(),
                        row.pack(),
                        row.reencoded(),
                        sharing(row, event));
        // No request can name a system file, so it has no copies.
        boolean isFinal =
                event instanceof StreamReleased released
                        && released.purged()
                        && SystemBucket.owns(event.stream());
        // The ordinary release before it postpones a suspended deletion by the history window.
        boolean isPostponed = row.phase() == StreamPhase.RELEASED && row.deleteRoundCount() == 0;
        if (isFinal && (row.isOwned() || isPostponed) && isBeingDeleted(after)) {
            return lateShardFound(after, 0, 0);
        }
        return withNextDueTime(isFinal ? purged(after) : after, limits);
    }

    private static @Nullable SharingRow sharing(StreamRow row, StreamEvent.ForStream event) {
        SharingRow old = row.sharing();
        return switch (event) {
            case StreamReferenced referenced -> {
                StreamSlice slice = referenced.slice();
                // The source's own reference may still be on its way, and precedes the lookup.
                yield slice == null
                        ? new SharingRow(
                                referenced.object(),
                                old.usedMs(),
                                old.copied(),
                                old.copyCount(),
                                old.copyReleasedMs())
                        : new SharingRow(
                                old.origin(),
                                Math.max(old.usedMs(), slice.readMs() + 1),
                                true,
                                old.copyCount(),
                                old.copyReleasedMs());
            }
            // The events of a single partition are ordered, even if its clock was set back.
            case StreamReleased released ->
                    new SharingRow(
                            old.origin(),
                            Math.max(old.copied() ? old.usedMs() : 0, released.atMs()),
                            old.copied(),
                            old.copyCount(),
                            old.copyReleasedMs());
            case StreamEvent.ForPack _ -> row.shared();
        };
    }

    /** Returns the row of a committed stream with its due time under these limits. */
    public static StreamRow rescheduled(StreamRow row, GarbageLimits limits) {
        return isCommitted(row) ? withNextDueTime(row, limits) : row;
    }

    /** Returns the row with the totals of its copies, and its next due time. */
    public static StreamRow withCopies(
            StreamRow row, long count, long releasedMs, GarbageLimits limits) {
        return withNextDueTime(
                row.withSharing(row.sharing().withCopies(count, releasedMs)), limits);
    }

    /**
     * Starts deletion immediately, skipping the history window, unless the stream still has an
     * owner.
     */
    private static StreamRow purged(StreamRow row) {
        return row.phase() == StreamPhase.KEPT && !row.isOwned()
                ? withDeletionState(row, StreamPhase.RELEASED, 0, 0, row.disks(), 0)
                : row;
    }

    /**
     * Releases a stream that its writer abandoned. A stream that was committed anyway is not
     * affected.
     */
    static StreamRow abandoned(StreamRow row) {
        return row.sources().isEmpty() ? purged(row) : row;
    }

    /**
     * Ends the waits of a stream without owners early. Once every object partition has fenced the
     * copies in flight, only the history window remains. Deletion starts at once if purges or trims
     * have ended that too. For packs, see {@link PackFold#settled}.
     *
     * @param trims the latest trim of each object partition, by partition
     */
    public static StreamRow trimmed(
            StreamRow row, Map<Integer, HistoryTrimmed> trims, GarbageLimits limits) {
        if (row.shared() == null || row.isOwned() || !isFenced(row, trims)) {
            return row;
        }
        long historyMs = row.historyMs();
        if (historyMs == 0
                || row.sources().stream()
                        .map(source -> trims.get(source.partition()))
                        .allMatch(trim -> trim != null && historyMs <= trim.beforeMs())) {
            return purged(row);
        }
        return retainedUntilMs(row, limits) > historyMs + limits.historyWindowMs()
                ? withNextDueTime(row.withSharing(row.sharing().fenced()), limits)
                : row;
    }

    /**
     * Returns whether every object partition has applied a trim or purge step since the last use.
     */
    private static boolean isFenced(StreamRow row, Map<Integer, HistoryTrimmed> trims) {
        for (SourcePosition source : row.sources()) {
            HistoryTrimmed trim = trims.get(source.partition());
            if (trim == null || source.offset() > trim.offset()) {
                return false;
            }
        }
        return trims.values().stream()
                .allMatch(trim ->
                        trim.partitionCount() <= trims.size()
                                && trim.atMs() >= row.sharing().usedMs());
    }

    /** Applies the placement of one of the stream's chunks. */
    static StreamRow placed(StreamRow row, ChunkPlaced placed, GarbageLimits limits) {
        if (placed.chunk().generation() > 0 && row.placed()) {
            return row; // Re-encoding must not extend the lease.
        }
        boolean toBeChecked = row.checkMs() > 0 || row.phase() != StreamPhase.KEPT;
        if (row.placed() && row.leaseEndMs() >= placed.leaseEndMs() && toBeChecked) {
            return row;
        }
        return withNextDueTime(
                new StreamRow(
                        row.owners(),
                        row.sources(),
                        row.chunkCount(),
                        row.placed()
                                ? Math.max(row.leaseEndMs(), placed.leaseEndMs())
                                : placed.leaseEndMs(),
                        true,
                        toBeChecked ? row.checkMs() : placed.placedMs() + limits.checkAfterMs(),
                        row.releasedMs(),
                        row.phase(),
                        row.nextChunk(),
                        row.dueMs(),
                        row.disks(),
                        row.deleteRoundCount(),
                        row.pack(),
                        row.reencoded(),
                        row.shared()),
                limits);
    }

    /**
     * Returns the row for a stream whose placement has not been folded. Its lease cannot count from
     * the reported time, because a disk's clock may be years behind, nor from a watermark that may
     * be lagging. It starts at the first current watermark after that time; see {@link
     * #leaseStarted}. A placement later supplies the real lease.
     *
     * @param reportedMs the time in the event that named the stream, Unix ms
     */
    static StreamRow unplaced(long reportedMs) {
        return StreamRow.EMPTY.withDue(Math.max(1, reportedMs));
    }

    /** Returns whether the stream is {@link #unplaced} and its lease has not started. */
    static boolean awaitsLease(StreamRow row) {
        return row.phase() == StreamPhase.KEPT
                && !row.placed()
                && row.sources().isEmpty()
                && row.leaseEndMs() == 0;
    }

    /**
     * Returns whether a first commit may still arrive, which only the end of the lease rules out.
     */
    static boolean awaitsCommit(StreamRow row) {
        return row.phase() == StreamPhase.KEPT
                && (row.pack() != null ? row.pack().hasUnclaimed() : row.sources().isEmpty());
    }

    /** Starts the lease of a stream that {@link #awaitsLease}. */
    static StreamRow leaseStarted(StreamRow row, long nowMs, GarbageLimits limits) {
        long leaseEndMs = nowMs + limits.unplacedMs();
        return withNextDueTime(
                new StreamRow(
                        List.of(),
                        List.of(),
                        0,
                        leaseEndMs,
                        false,
                        0,
                        0,
                        StreamPhase.KEPT,
                        0,
                        0,
                        row.disks(),
                        0,
                        null,
                        row.reencoded(),
                        row.shared()),
                limits);
    }

    /** Returns whether the stream is being deleted or is already deleted, and has no owner. */
    static boolean isBeingDeleted(StreamRow row) {
        return row.phase() != StreamPhase.KEPT && !row.isOwned();
    }

    /** Returns the action that is due at {@code nowMs}. */
    static Due due(StreamRow row, long nowMs, GarbageLimits limits) {
        if (row.phase() != StreamPhase.KEPT && !isBeingDeleted(row)) {
            return Due.NOTHING; // referenced again after its release, so keep the remaining shards
        }
        return switch (row.phase()) {
            case RELEASED -> row.dueMs() <= nowMs ? Due.DELETE : Due.NOTHING;
            case GONE -> row.dueMs() <= nowMs ? Due.REMOVE_ROW : Due.NOTHING;
            case KEPT -> {
                long endMs = !row.isOwned() ? retainedUntilMs(row, limits) : 0;
                if (endMs > 0 && endMs <= nowMs) {
                    yield Due.DELETE;
                }
                yield isCommitted(row) && row.checkMs() > 0 && row.checkMs() <= nowMs
                        ? Due.CHECK
                        : Due.NOTHING;
            }
        };
    }

    /** Returns the row after {@link Due#NOTHING} or {@link Due#CHECK}. */
    static StreamRow afterCheck(StreamRow row, long nowMs, GarbageLimits limits) {
        long checkMs = row.checkMs() <= nowMs ? 0 : row.checkMs();
        long dueMs = row.phase() == StreamPhase.KEPT || isBeingDeleted(row) ? row.dueMs() : 0;
        return withNextDueTime(row.withCheck(checkMs).withDue(dueMs), limits);
    }

    /**
     * Returns the row after {@link Due#CHECK}, and schedules another check if shards may still be
     * in flight.
     *
     * @param recheckMs the time by which the last shard should be acknowledged
     */
    static StreamRow checkedUpTo(StreamRow row, long nowMs, long recheckMs, GarbageLimits limits) {
        StreamRow afterCheck = afterCheck(row, nowMs, limits);
        return recheckMs <= nowMs
                ? afterCheck
                : withNextDueTime(afterCheck.withCheck(recheckMs), limits);
    }

    /** Resumes deletion because a shard of a released or deleted stream has appeared. */
    static StreamRow lateShardFound(StreamRow row, int chunk, long nowMs) {
        int next = row.phase() == StreamPhase.RELEASED ? Math.min(row.nextChunk(), chunk) : chunk;
        return withDeletionState(row, StreamPhase.RELEASED, next, nowMs, row.disks(), 0);
    }

    /** Records that these disks appear in the rows of the stream's chunks. */
    static StreamRow heldBy(StreamRow row, Collection<DiskId> disks) {
        if (row.disks().containsAll(disks)) {
            return row;
        }
        return row.withDisks(
                Stream.concat(row.disks().stream(), disks.stream()).distinct().sorted().toList());
    }

    /**
     * Resends pending deletes immediately, because a disk that holds shards of the stream has
     * returned.
     */
    public static StreamRow diskReturned(StreamRow row, long nowMs) {
        return row.phase() == StreamPhase.RELEASED && isBeingDeleted(row)
                ? lateShardFound(row, 0, nowMs)
                : row;
    }

    /**
     * Resets the backoff for the remaining chunks to its first step, because a chunk's last shard
     * was deleted.
     */
    static StreamRow chunkDeleted(StreamRow row, long nowMs, GarbageLimits limits) {
        long soonMs = nowMs + limits.resendAfterMs();
        return row.phase() == StreamPhase.RELEASED && isBeingDeleted(row) && row.dueMs() > soonMs
                ? withDeletionState(
                        row, StreamPhase.RELEASED, row.nextChunk(), soonMs, row.disks(), 1)
                : row;
    }

    /** Records one step of the deletion scan, which continues at {@code nextChunk}. */
    static StreamRow deletionAdvanced(StreamRow row, int nextChunk, long nowMs) {
        return withDeletionState(
                row, StreamPhase.RELEASED, nextChunk, nowMs, row.disks(), row.deleteRoundCount());
    }

    /**
     * Ends a deletion pass. Schedules a retry with backoff if shards remain, and otherwise marks
     * the stream as deleted.
     */
    static StreamRow deletionPassEnded(
            StreamRow row, boolean shardsRemain, long nowMs, GarbageLimits limits) {
        return shardsRemain
                ? withDeletionState(
                        row,
                        StreamPhase.RELEASED,
                        0,
                        nowMs + limits.resendAfterMs(row.deleteRoundCount()),
                        row.disks(),
                        row.deleteRoundCount() + 1)
                : withDeletionState(
                        row,
                        StreamPhase.GONE,
                        0,
                        nowMs + limits.tombstoneRetentionMs(),
                        List.of(),
                        0);
    }

    private static StreamRow withDeletionState(
            StreamRow row,
            StreamPhase phase,
            int nextChunk,
            long dueMs,
            List<DiskId> disks,
            int deleteAttempts) {
        return row.withProgress(0, phase, nextChunk, Math.max(1, dueMs), disks, deleteAttempts);
    }

    /** Returns the time at which a stream without owners may be deleted, or 0 for never. */
    private static long retainedUntilMs(StreamRow row, GarbageLimits limits) {
        if (row.pack() != null) {
            return PackFold.retainedUntilMs(row, row.pack(), limits);
        }
        if (!row.sources().isEmpty()) {
            return Math.max(
                    row.historyMs() == 0 ? 1 : row.historyMs() + limits.historyWindowMs(),
                    row.sharing().usedMs() + CopyLease.durationMs(limits.historyWindowMs()));
        }
        return row.leaseEndMs() == 0 ? 0 : row.leaseEndMs() + 1;
    }

    /** Returns the row with its next due time set. */
    static StreamRow withNextDueTime(StreamRow row, GarbageLimits limits) {
        if (row.phase() != StreamPhase.KEPT) {
            // A rebuild may fold an abandonment before the references that preceded it. They
            // suspend the deletion until they are released.
            if (row.isOwned()) {
                return row.withDue(0);
            }
            return row.dueMs() == 0 ? lateShardFound(row, 0, retainedUntilMs(row, limits)) : row;
        }
        long dueMs;
        if (row.isOwned()) {
            dueMs = row.checkMs();
        } else {
            dueMs = retainedUntilMs(row, limits);
            // The first check is due at the same time whether or not the stream is committed, so a
            // commit does not change the due-time index.
            if (row.checkMs() > 0 && dueMs > 0) {
                dueMs = Math.min(dueMs, row.checkMs());
            }
        }
        long deleteMs = row.generations().deleteMs();
        return row.withDue(deleteMs > 0 && (dueMs == 0 || deleteMs < dueMs) ? deleteMs : dueMs);
    }

    private static List<OwnerId> with(List<OwnerId> owners, OwnerId owner) {
        if (owners.contains(owner)) {
            return owners;
        }
        List<OwnerId> all = new ArrayList<>(owners);
        all.add(owner);
        all.sort(Comparator.comparing(OwnerId::value));
        return all;
    }

    private static List<OwnerId> without(List<OwnerId> owners, OwnerId owner) {
        return owners.stream().filter(o -> !o.equals(owner)).toList();
    }
}
