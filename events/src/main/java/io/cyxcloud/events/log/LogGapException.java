package io.cyxcloud.events.log;

import org.apache.kafka.common.TopicPartition;

/** Records that a reader needs are neither in Kafka nor in the archive. Retrying does not help. */
public final class LogGapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Describes the missing range.
     *
     * @param to exclusive
     */
    public LogGapException(TopicPartition partition, long from, long to) {
        super(
                "offsets %d to %d of %s are no longer in the log or in its archive (see log.archiveRetention)"
                        .formatted(from, to - 1, partition));
    }
}
