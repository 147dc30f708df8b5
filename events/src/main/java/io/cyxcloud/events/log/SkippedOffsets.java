package io.cyxcloud.events.log;

import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the records that were deleted before a consumer in this process read them. Thread-safe.
 */
public final class SkippedOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(SkippedOffsets.class);
    private static final LongAdder COUNT = new LongAdder();

    private SkippedOffsets() {}

    /**
     * Logs and counts a gap.
     *
     * @param to the offset at which the consumer continues
     */
    public static void report(String consumer, TopicPartition partition, long from, long to) {
        COUNT.add(to - from);
        LOG.error(
                "{} skips offsets {} to {} of {}, which were deleted before it read them",
                consumer,
                from,
                to - 1,
                partition);
    }

    /** Returns the number of offsets that were skipped since the process started. */
    public static long count() {
        return COUNT.sum();
    }
}
