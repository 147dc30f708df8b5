package io.cyxcloud.events.usage;

/** The kind of account that usage is recorded for: a tenant (bucket owner) or a disk. */
public enum AccountKind {
    /** A bucket owner. */
    TENANT,
    /** A disk. */
    DISK
}
