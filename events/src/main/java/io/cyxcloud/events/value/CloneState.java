package io.cyxcloud.events.value;

/** The state of a snapshot or fork in one object partition. */
public enum CloneState {
    /** Writes to the source are paused until all partitions have the clone. */
    CUTTING,
    /** Writes have resumed. This is the final state in all partitions but the first. */
    CUT,
    /** The first partition has confirmed that the clone exists. */
    READY,
    /** The clone is gone, and its rows are being removed. */
    DROPPED
}
