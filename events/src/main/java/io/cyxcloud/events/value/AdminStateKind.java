package io.cyxcloud.events.value;

/** The administrative states of a disk. */
public enum AdminStateKind {
    /** The disk accepts no new shards, and its shards are being copied elsewhere. */
    DRAIN,
    /** The drain finished, and no shard depends on the disk. */
    OFFLINE,
    /** The disk is treated as offline and hidden. A heartbeat makes it a new member. */
    REMOVED,
    /** The disk accepts no new shards and may be unreachable until a deadline. */
    MAINTENANCE
}
