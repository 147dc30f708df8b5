package io.cyxcloud.placement.api.row;

/** Where an object partition stands in a growth of the partition count. */
public enum GrowthPhase {
    STABLE,
    /** A parent serves, and journals its changes. */
    COPYING,
    /** A parent serves only reads, under the old count. */
    SEALED,
    /** A child serves nothing, and must be emptied first. */
    CLEARING,
    /** A child serves nothing, and receives rows. */
    ADOPTING,
    /** A parent or a child serves only reads, under the new count. */
    SWITCHED,
    /** A parent serves, and still has hidden rows. */
    PRUNING;

    public boolean isReadable() {
        return this != CLEARING && this != ADOPTING;
    }

    public boolean isWritable() {
        return this == STABLE || this == COPYING || this == PRUNING;
    }
}
