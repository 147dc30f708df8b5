package io.cyxcloud.events.usage;

/** The kind of account that usage is recorded for: a tenant (bucket owner) or a storage node. */
public enum AccountKind {
    /** A bucket owner. */
    TENANT,
    /** A storage node. */
    NODE
}
