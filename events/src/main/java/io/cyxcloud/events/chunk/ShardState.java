package io.cyxcloud.events.chunk;

/** The state of a shard on a disk, as last reported by the disk or a reader. */
public enum ShardState {
    NOT_SEEN,
    STORED,
    /** Missing, corrupt or deleted. */
    GONE
}
