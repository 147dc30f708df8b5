package io.cyxcloud.placement.api.query;

/** Why a pack is worth compacting. Several reasons may apply to one pack. */
public enum CompactionReason {
    /**
     * The pack holds bytes that must not stay: a purged entry, the old copy of a relocated one, or
     * one that was not committed before the lease ended.
     */
    PURGE,
    /** Over a third of the content was deleted and has left the history window. */
    GARBAGE,
    /** The shards are so small that their padding matters. */
    SMALL,
    /** The pack still holds a member that has left the history window. */
    EXPIRED
}
