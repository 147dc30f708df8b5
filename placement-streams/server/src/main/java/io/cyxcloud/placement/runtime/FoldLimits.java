package io.cyxcloud.placement.runtime;

import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.ListeningClock;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/**
 * The configuration of the topology.
 *
 * @param garbage applies only until the log has settings. It must not come from the configuration,
 *     or a replay would depend on it
 * @param initialPartitionCount the number of object partitions that the cluster began with
 * @param chunkPartitions returns the current partition count of the placements, without blocking
 * @param sendIdleTick appends a {@code IdleTick} command to an idle object partition; must not
 *     block for long
 * @param emittedOffsets queried by tasks that start with an empty store
 * @param listening shared by the successive membership tasks of an instance
 */
public record FoldLimits(
        MembershipLimits membership,
        GarbageLimits garbage,
        int initialPartitionCount,
        IntSupplier chunkPartitions,
        IntConsumer sendIdleTick,
        EmittedOffsets emittedOffsets,
        ListeningClock listening) {
    /** Creates the configuration for a log without previously emitted events. */
    public FoldLimits(
            MembershipLimits membership,
            GarbageLimits garbage,
            int initialPartitionCount,
            int chunkPartitionCount,
            IntConsumer sendIdleTick) {
        this(
                membership,
                garbage,
                initialPartitionCount,
                () -> chunkPartitionCount,
                sendIdleTick,
                EmittedOffsets.NONE,
                new ListeningClock());
    }

    public int chunkPartitionCount() {
        return chunkPartitions.getAsInt();
    }
}
