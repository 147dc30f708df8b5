package io.cyxcloud.events.query;

/** Why a pack is worth compacting. Several reasons may apply to one pack. */
public enum CompactionReason {
    /**
     * The pack holds bytes that no version accounts for and that an erasure must not leave behind:
     * an erased entry, the old copy of a relocated one, or one that was never committed.
     */
    PURGE,
    /** Over a third of the content was deleted and has left the history window. */
    GARBAGE,
    /** The shards are so small that their padding matters. */
    SMALL
}
