package io.cyxcloud.server.machine.core;

/** A disk's membership, as its machine last reported it. */
public enum DiskState {
    ACTIVE,
    /** It works, and its shards and log replica are moving to other disks. */
    DRAINING,
    /** Missing or broken, but still a member: it may return with its data. */
    FAILED,
    /** Replaced or removed. This state is final. */
    RETIRED;

    /** Returns whether the disk can be read and written. */
    public boolean isWorking() {
        return this == ACTIVE || this == DRAINING;
    }
}
