package io.cyxcloud.shardstore.relay;

/** The reason that a relay closed a connection without routing it. */
public enum RelayRejection {
    /** The peer's handshake or the node's callback took too long. */
    LATE,
    /** The connection was the oldest of too many pending handshakes. */
    CROWDED_OUT,
    /** The client named no node, or a node that is not registered. */
    UNKNOWN,
    /** The relay or the node is at its connection limit. */
    FULL,
    /** The peer tried to register without a valid node certificate. */
    UNTRUSTED
}
