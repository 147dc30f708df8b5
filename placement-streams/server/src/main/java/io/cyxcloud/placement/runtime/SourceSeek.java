package io.cyxcloud.placement.runtime;

import org.apache.kafka.common.TopicPartition;

/** Moves the consumer of the calling stream thread. */
@FunctionalInterface
public interface SourceSeek {
    /** For a topology that runs without brokers. */
    SourceSeek UNSUPPORTED = (_, _) -> false;

    /**
     * Makes the consumer continue at an offset. Call it only while a task initializes.
     *
     * @param offset -1 for the beginning of the partition
     * @return whether the consumer was moved
     */
    boolean seek(TopicPartition source, long offset);

    /** Returns the partition's first offset. Blocks for a request to its leader. */
    default long beginning(TopicPartition source) {
        return 0;
    }
}
