package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.value.DiskId;

/** The next rebalancing action for a chunk. */
public sealed interface RebalanceDecision {
    /** Move a shard to another disk. */
    record Move(int index, DiskId from, DiskId to, Reason reason) implements RebalanceDecision {}

    /** Move nothing for now. */
    record Stay(StayReason reason) implements RebalanceDecision {}

    /** The reason for a move. */
    enum Reason {
        /** The shard is outside the region to which its bucket is bound. */
        OUTSIDE_REGION("it was outside of its bucket's region"),
        /** Losing one disk would lose two shards. */
        SHARED_DISK("two shards were on one disk"),
        /** Losing one datacenter would lose more shards than the class allows. */
        CROWDED_DOMAIN("too many shards were in one datacenter, rack or machine"),
        /** The disk is fuller than others. */
        SKEW("to balance the disks");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** Returns a human-readable description. */
        public String text() {
            return text;
        }
    }

    /** The reason why nothing is moved. */
    enum StayReason {
        /** An operator paused rebalancing. */
        PAUSED,
        /**
         * A shard is missing, moving or duplicated. Repair or garbage collection handles that
         * first.
         */
        UNSETTLED,
        /** The chunk satisfies its placement rules and no move is needed. */
        IN_PLACE,
        /** The chunk violates a rule or a disk is too full, but no other disk is eligible. */
        NO_TARGET,
        /** The disks have reached their rate limit. */
        BUDGET
    }
}
