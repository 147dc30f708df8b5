package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import java.io.IOException;
import java.util.List;

/**
 * Reads the files of a log replica, whether or not its broker runs. Methods block, and throw {@link
 * IOException} if the replica cannot be reached or has changed meanwhile. Thread-safe.
 */
public interface ReplicaSource {
    /** The value of a number that is unknown, because its file is missing or damaged. */
    int UNKNOWN = -1;

    /**
     * A replica's place in the controller quorum.
     *
     * @param clusterId empty if it is unknown
     * @param epoch the highest election epoch that the replica has seen
     * @param leaderId that epoch's leader, or {@link #UNKNOWN}
     * @param log its copy of the controller's log
     * @param hasLostJournal whether any of its other logs may have lost its latest records
     */
    record Summary(
            String clusterId,
            int id,
            int epoch,
            int leaderId,
            PartitionCopy log,
            boolean hasLostJournal) {}

    /** Selects a partition's segments from the one that holds an offset. */
    record Suffix(LogPartition partition, long offset) {}

    /** Verified record batches, and the offset at which the next read continues. */
    @SuppressWarnings("ArrayRecordComponent") // only carried from one file to another
    record Batches(byte[] bytes, long nextOffset) {}

    Summary summary() throws IOException;

    /** Verifies the selected segments, and returns one copy for each request. */
    List<PartitionCopy> describe(List<Suffix> suffixes) throws IOException;

    /** Returns the first few MiB of the batches whose last offset is in a run. */
    Batches read(LogPartition partition, PartitionCopy.Run run) throws IOException;
}
