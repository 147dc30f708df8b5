package io.cyxcloud.repair.core;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;

/** The next action for a chunk. */
public sealed interface RepairDecision {
    /** Send a repair command. */
    record Send(RepairScheduled command) implements RepairDecision {}

    /**
     * Do nothing yet.
     *
     * @param untilMs when to decide again, Unix ms
     */
    record Wait(IdleReason reason, long untilMs) implements RepairDecision {}

    /** Do nothing until the next event for the chunk. */
    record Idle(IdleReason reason) implements RepairDecision {}

    /** The reason why no command is sent. */
    enum IdleReason {
        /** No shard is missing or needs to move. */
        HEALTHY,
        /** The available shards cannot be decoded. Only a returning disk can help. */
        LOST,
        /** A command is in flight and its lease has not expired. */
        IN_FLIGHT,
        /** The backoff after the last attempt has not elapsed. */
        BACKOFF,
        /** The failed disks are still within their grace period. */
        GRACE,
        /** No disk is eligible for any of the shards. */
        NO_TARGET,
        /** All eligible disks are at their repair limit. */
        DISK_BUDGET,
        /** The repair budget is exhausted. */
        BUDGET
    }
}
