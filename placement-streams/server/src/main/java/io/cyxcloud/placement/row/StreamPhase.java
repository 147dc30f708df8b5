package io.cyxcloud.placement.row;

/** The garbage collection phase of a stream. */
public enum StreamPhase {
    /** The stream is referenced, or may still be needed. */
    KEPT,
    /** The stream's shards are being deleted. */
    RELEASED,
    /** All shards are deleted. The row is kept for a while so that late shards are also deleted. */
    GONE
}
