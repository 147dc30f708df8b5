package io.cyxcloud.events.value;

/** A disk's state in the cluster map. */
public enum DiskHealth {
    HEALTHY,
    DEGRADED,
    SUSPECTED,
    FAILED,
    /** An operator is draining the disk. It responds, and its shards are being copied elsewhere. */
    DRAINING,
    /** No shard depends on the disk, which may or may not respond. */
    OFFLINE,
    /**
     * An operator put the disk into maintenance. It responds but may become unreachable for a
     * while.
     */
    MAINTENANCE;

    /** Returns whether new shards may be placed on the disk. */
    public boolean acceptsShards() {
        return this == HEALTHY;
    }

    /** Returns whether the disk's shards count as available. */
    public boolean shardsAvailable() {
        return this != FAILED && this != OFFLINE;
    }

    /** Returns whether the disk is likely to respond to a read. */
    public boolean isResponsive() {
        return switch (this) {
            case HEALTHY, DEGRADED, DRAINING, MAINTENANCE -> true;
            case SUSPECTED, FAILED, OFFLINE -> false;
        };
    }
}
