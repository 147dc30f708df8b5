package io.cyxcloud.events.chunk;

/** The state of a shard on a node, as last reported by the node or a reader. */
public enum ShardState {
    NOT_SEEN,
    STORED,
    /** Missing, corrupt or deleted. */
    GONE
}
