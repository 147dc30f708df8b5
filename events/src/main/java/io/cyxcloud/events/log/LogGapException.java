package io.cyxcloud.events.log;

import io.cyxcloud.events.topic.ArchivedTopics;
import org.apache.kafka.common.TopicPartition;

/** Records that a reader needs are neither in Kafka nor in the archive. */
public final class LogGapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String topic;

    /**
     * Describes the missing range.
     *
     * @param to exclusive
     */
    public LogGapException(TopicPartition partition, long from, long to) {
        super(
                "offsets %d to %d of %s are no longer in the log or in its archive (see log.archiveRetention)"
                        .formatted(from, to - 1, partition));
        this.topic = partition.topic();
    }

    /** Returns whether the checkpoint leader replaces the records with a baseline. */
    public boolean getsBaseline() {
        return ArchivedTopics.WITH_BASELINE.stream().anyMatch(one -> one.name().equals(topic));
    }
}
