package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.ClusterMap;

/**
 * Looks up the records that tasks have already emitted to the log. A task with an empty store
 * continues from there, because the log may have been imported into new brokers without the
 * changelogs. All methods block.
 */
public interface EmittedOffsets {
    /** For a new cluster, in which nothing has been emitted. */
    EmittedOffsets NONE =
            new EmittedOffsets() {
                @Override
                public ClusterMap clusterMap() {
                    return ClusterMap.EMPTY;
                }

                @Override
                public long sourceOffset(Topic<?> events, int partition) {
                    return -1;
                }
            };

    /** Returns the latest published cluster map. */
    ClusterMap clusterMap();

    /**
     * Finds the command that produced the last event of a partition. All events of that command and
     * of earlier commands have been emitted.
     *
     * @return the command's offset, or -1 if the partition has no events
     */
    long sourceOffset(Topic<?> events, int partition);

    /**
     * Returns the last command of a partition that has events. It may miss those before a time, in
     * Unix ms.
     */
    default Origin origin(Topic<?> events, int partition, long sinceMs) {
        return Origin.NONE;
    }

    /**
     * The command that an event was derived from.
     *
     * @param timestampMs the timestamp of the command's record, Unix ms
     */
    record Origin(long offset, long timestampMs) {
        static final Origin NONE = new Origin(-1, 0);

        /**
         * Returns whether the given command is this one or precedes it. A reused offset has a later
         * timestamp.
         */
        public boolean covers(long commandOffset, long commandTimestampMs) {
            return commandOffset <= offset && commandTimestampMs <= timestampMs;
        }
    }
}
