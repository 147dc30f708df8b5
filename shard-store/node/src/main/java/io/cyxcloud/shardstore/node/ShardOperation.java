package io.cyxcloud.shardstore.node;

/** The operations that peers can request from a node. */
public enum ShardOperation {
    PUT,
    GET,
    STAT,
    DELETE,
    LIST,
    VERIFY
}
