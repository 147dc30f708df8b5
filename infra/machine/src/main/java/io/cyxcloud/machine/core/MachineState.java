package io.cyxcloud.machine.core;

/** A machine's membership. A machine that is down keeps its state. */
public enum MachineState {
    ACTIVE,
    /** Its shards and log replicas are moving to other machines. */
    DRAINING,
    /** No longer a member. This state is final. */
    REMOVED
}
