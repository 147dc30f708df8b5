package io.cyxcloud.placement.streams;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.ClusterMap;

/**
 * What the log has of the tasks' own words. A task that finds its store empty goes on from there:
 * the log may have been imported into new brokers, without the stores' changelogs. Blocking.
 */
public interface LastTold {
    /** Of a new cluster. */
    LastTold NOTHING =
            new LastTold() {
                @Override
                public ClusterMap clusterMap() {
                    return ClusterMap.EMPTY;
                }

                @Override
                public long source(Topic<?> events, int partition) {
                    return -1;
                }
            };

    /** The newest map there is. */
    ClusterMap clusterMap();

    /**
     * The command that the last event of a partition follows from: all that follows from it, and
     * from those before it, is told.
     *
     * @return its offset; -1 when there is no event
     */
    long source(Topic<?> events, int partition);

    /** Returns the command that the last event of a partition was derived from. */
    default Origin origin(Topic<?> events, int partition) {
        return Origin.NONE;
    }

    /**
     * The command that an event was derived from.
     *
     * @param timestampMs of its record, Unix ms
     */
    record Origin(long offset, long timestampMs) {
        static final Origin NONE = new Origin(-1, 0);

        /** Whether a command precedes this one or is this one. A reused offset has a later time. */
        boolean covers(long commandOffset, long commandTimestampMs) {
            return commandOffset <= offset && commandTimestampMs <= timestampMs;
        }
    }
}
