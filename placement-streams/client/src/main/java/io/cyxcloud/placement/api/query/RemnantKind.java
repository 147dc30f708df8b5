package io.cyxcloud.placement.api.query;

/** Why a stream with unreadable bytes still exists. */
public enum RemnantKind {
    /** It has uncommitted data whose lease has not ended. */
    LEASED,
    /** It is a pack whose other members have not been moved yet. */
    SHARED,
    /** Nothing needs it, and it waits for the backup or for garbage collection. */
    RETAINED,
    /** Some disks have not confirmed the deletion of its shards. */
    DELETING,
    /** The log has neither its placement nor its commit. It is kept for a salvage. */
    UNPLACED
}
