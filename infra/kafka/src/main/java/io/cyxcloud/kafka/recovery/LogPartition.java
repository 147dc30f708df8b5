package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.CommitMarks;
import org.apache.kafka.common.Uuid;

/**
 * A partition as the controller's log defines it.
 *
 * @param topicId distinguishes it from a deleted topic of the same name
 * @param compacted whether its offsets may have gaps
 */
public record LogPartition(String topic, int index, String topicId, boolean compacted) {
    /** The controller's own log. */
    static final LogPartition CONTROLLER =
            new LogPartition(
                    BrokerDirectory.CONTROLLER_TOPIC, 0, Uuid.METADATA_TOPIC_ID.toString(), false);

    public LogPartition {
        // Another machine supplies the name, which becomes part of a path.
        if (!topic.matches("[\\w.-]+") || index < 0) {
            throw new IllegalArgumentException("invalid partition " + topic + "-" + index);
        }
    }

    /** Returns its key among the {@link CommitMarks}. */
    String markKey() {
        return CommitMarks.key(topicId, index);
    }

    /** Returns the name of its directory. */
    @Override
    public String toString() {
        return topic + "-" + index;
    }
}
