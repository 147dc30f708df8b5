package io.cyxcloud.machine.core;

/** A disk's membership, as its machine last reported it. */
public enum DiskState {
    ACTIVE,
    /** It works, and its shards and log replica are moving to other disks. */
    DRAINING,
    /** Missing or broken, but still a member: it may return with its data. */
    FAILED,
    /** An empty disk took its place. It is no member, but may return with only its shards. */
    REPLACED,
    /** Removed by the operator. This state is final. */
    RETIRED;

    /** Returns whether the disk counts for the scheme and has a port. */
    public boolean isMember() {
        return this != REPLACED && this != RETIRED;
    }

    /** Returns whether the disk can be read and written. */
    public boolean isWorking() {
        return this == ACTIVE || this == DRAINING;
    }
}
