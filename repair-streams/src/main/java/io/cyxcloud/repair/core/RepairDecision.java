package io.cyxcloud.repair.core;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;

/**
 * The next action for a chunk.
 */
public sealed interface RepairDecision {
    /**
 * Send a repair command.
 */
    record Send(RepairScheduled command) implements RepairDecision {}

    /**
 * Do nothing yet.
 * @param untilMs when to decide again, Unix ms
 */
    record Wait(Why why, long untilMs) implements RepairDecision {}

    /**
 * Do nothing until the next event for the chunk.
 */
    record Rest(Why why) implements RepairDecision {}

    /**
 * The reason why no command is sent.
 */
    enum Why {
        /**
 * No shard is missing or needs to move.
 */
        WHOLE,
        /**
 * The available shards cannot be decoded. Only a returning node can help.
 */
        LOST,
        /**
 * A command is in flight and its lease has not expired.
 */
        UNDER_WAY,
        /**
 * The backoff after the last attempt has not elapsed.
 */
        PAUSE,
        /**
 * The failed nodes are still within their grace period.
 */
        GRACE,
        /**
 * No node is eligible for any of the shards.
 */
        NO_TARGET,
        /**
 * All eligible nodes are at their repair limit.
 */
        NODE_BUDGET,
        /**
 * The repair budget is exhausted.
 */
        BUDGET
    }
}
