package io.cyxcloud.events.value;

/** The administrative states of a node. */
public enum AdminStateKind {
    /** The node accepts no new shards, and its shards are being copied elsewhere. */
    DRAIN,
    /** The drain finished, and no shard depends on the node. */
    OFFLINE,
    /** The node is treated as offline and hidden. A heartbeat makes it a new member. */
    REMOVED,
    /** The node accepts no new shards and may be unreachable until a deadline. */
    MAINTENANCE
}
