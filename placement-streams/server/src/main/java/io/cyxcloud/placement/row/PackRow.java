package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.Bytes;

/**
 * The totals of a pack's members, each of which has its own {@link PackMemberRow}. Times are log
 * time in Unix ms, and 0 means none.
 *
 * @param unclaimed the entries that no version has referenced yet, as a {@link BitSet}'s bytes;
 *     empty if there are none
 * @param small whether the pack is worth merging with others
 * @param ownerCount number of existing versions, without those only in the history
 * @param liveBytes plaintext size of those versions
 * @param claimedBytes plaintext size of all entries that were ever referenced
 * @param sinceMs time of the first reference
 * @param garbageMs since when over a third of the claimed bytes are not live
 * @param purgedMs time of the latest purge of a current or former member
 * @param relocatedMs time of the latest relocation out of the pack
 * @param relocatedLateMs time of the latest such relocation that was not early
 * @param staleMs earliest time at which a member was removed or left the pack
 */
public record PackRow(
        Bytes unclaimed,
        boolean small,
        int ownerCount,
        long liveBytes,
        long claimedBytes,
        long sinceMs,
        long garbageMs,
        long purgedMs,
        long relocatedMs,
        long relocatedLateMs,
        long staleMs) {
    /** Returns whether the commit of an entry may still arrive, until the lease ends. */
    public boolean hasUnclaimed() {
        return unclaimed.size() > 0;
    }

    public PackRow withTimes(long newGarbageMs, long newRelocatedMs, long newRelocatedLateMs) {
        return new PackRow(
                unclaimed,
                small,
                ownerCount,
                liveBytes,
                claimedBytes,
                sinceMs,
                newGarbageMs,
                purgedMs,
                newRelocatedMs,
                newRelocatedLateMs,
                staleMs);
    }
}
