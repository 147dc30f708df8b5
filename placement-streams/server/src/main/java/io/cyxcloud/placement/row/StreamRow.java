package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.OwnerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored reference and garbage collection state of a stream. Times are Unix ms, and 0 means
 * none.
 *
 * @param owners ids of the owners that currently reference the stream, without copies, sorted;
 *     usually one, and empty for a pack
 * @param sources last folded reference or release from each object partition; empty if the stream
 *     was never referenced
 * @param chunkCount number of chunks according to the owners; 0 before the first reference
 * @param leaseEndMs deadline for committing the stream, Unix ms; 0 for no limit
 * @param placed whether the lease end comes from a placement, as opposed to an estimate from an
 *     acknowledgement
 * @param checkMs when to check that the stream was committed and its chunks are durable, Unix ms
 * @param releasedMs when one of them last released the stream, or 0 after their purge; for a pack
 *     without owners, the latest removal of a member that the history still needs
 * @param nextChunk index at which the scan of a released stream's chunks resumes
 * @param dueMs time of the next evaluation, as stored in the due-time index, Unix ms
 * @param disks all disks in the stream's chunk rows, sorted, as stored in the disk-to-stream index
 * @param deleteRoundCount consecutive rounds of delete commands sent for the remaining shards
 * @param pack totals of the members if the stream is a referenced pack; otherwise null
 * @param reencoded null unless the stream was ever claimed for re-encoding
 * @param shared the state for copies; null for a pack, and before the first reference
 */
public record StreamRow(
        List<OwnerId> owners,
        List<SourcePosition> sources,
        int chunkCount,
        long leaseEndMs,
        boolean placed,
        long checkMs,
        long releasedMs,
        StreamPhase phase,
        int nextChunk,
        long dueMs,
        List<DiskId> disks,
        int deleteRoundCount,
        @Nullable PackRow pack,
        @Nullable GenerationsRow reencoded,
        @Nullable SharingRow shared) {
    public static final StreamRow EMPTY =
            new StreamRow(
                    List.of(),
                    List.of(),
                    0,
                    0,
                    false,
                    0,
                    0,
                    StreamPhase.KEPT,
                    0,
                    0,
                    List.of(),
                    0,
                    null,
                    null,
                    null);

    public StreamRow {
        owners = List.copyOf(owners);
        sources = List.copyOf(sources);
        disks = List.copyOf(disks);
    }

    /** Returns whether an existing version or an upload references the stream. */
    public boolean isOwned() {
        return !owners.isEmpty()
                || sharing().copyCount() > 0
                || (pack != null && pack.ownerCount() > 0);
    }

    public StreamRow withPack(PackRow newPack, long newReleasedMs) {
        return withParts(newReleasedMs, newPack, reencoded, shared);
    }

    public GenerationsRow generations() {
        return reencoded == null ? GenerationsRow.ORIGINAL : reencoded;
    }

    public StreamRow withGenerations(GenerationsRow value) {
        return withParts(releasedMs, pack, value, shared);
    }

    public SharingRow sharing() {
        return shared == null ? SharingRow.NONE : shared;
    }

    public StreamRow withSharing(SharingRow value) {
        return withParts(releasedMs, pack, reencoded, value);
    }

    /** Returns the latest release whose owner's history has the stream, Unix ms; 0 if none does. */
    public long historyMs() {
        return Math.max(releasedMs, sharing().copyReleasedMs());
    }

    public StreamRow withDisks(List<DiskId> updatedDisks) {
        return withProgress(checkMs, phase, nextChunk, dueMs, updatedDisks, deleteRoundCount);
    }

    public StreamRow withDue(long ms) {
        return withProgress(checkMs, phase, nextChunk, ms, disks, deleteRoundCount);
    }

    public StreamRow withCheck(long ms) {
        return withProgress(ms, phase, nextChunk, dueMs, disks, deleteRoundCount);
    }

    /** Returns this row with another state of its check and its deletion. */
    public StreamRow withProgress(
            long newCheckMs,
            StreamPhase newPhase,
            int newNextChunk,
            long newDueMs,
            List<DiskId> newDisks,
            int newDeleteRoundCount) {
        return new StreamRow(
                owners,
                sources,
                chunkCount,
                leaseEndMs,
                placed,
                newCheckMs,
                releasedMs,
                newPhase,
                newNextChunk,
                newDueMs,
                newDisks,
                newDeleteRoundCount,
                pack,
                reencoded,
                shared);
    }

    private StreamRow withParts(
            long newReleasedMs,
            @Nullable PackRow newPack,
            @Nullable GenerationsRow newReencoded,
            @Nullable SharingRow newShared) {
        return new StreamRow(
                owners,
                sources,
                chunkCount,
                leaseEndMs,
                placed,
                checkMs,
                newReleasedMs,
                phase,
                nextChunk,
                dueMs,
                disks,
                deleteRoundCount,
                newPack,
                newReencoded,
                newShared);
    }
}
