package io.cyxcloud.events.object;

/** The steps by which an object partition, the parent, hands keys to new ones, its children. */
public enum GrowthStep {
    /** A parent begins to journal its changes. */
    BEGIN,
    /** A child drops a batch of the rows that it adopted in an earlier copy. */
    CLEAR,
    /** A parent learns that its children have copied more pages, and may journal more. */
    RENEW,
    /** A parent stops changing. */
    SEAL,
    /** A parent takes the new count, and hides its children's rows. */
    SWITCH,
    /** A parent or a child accepts writes. */
    OPEN,
    /** A parent drops a batch of its hidden rows and its journal. */
    PRUNE,
    /** A partition leaves a copy that another has left. A parent accepts writes again. */
    ABANDON
}
