package io.cyxcloud.events.log;

import org.apache.kafka.streams.processor.TimestampExtractor;

/**
 * Timestamp extractors for Kafka Streams sources. The default extractor stops a task permanently at
 * a record with a negative timestamp; these read such a timestamp as 0. Thread-safe.
 */
public final class InputTimestamps {
    /** The record's own timestamp, for a task with one input. */
    public static final TimestampExtractor AS_WRITTEN =
            (record, _) -> Math.max(0, record.timestamp());

    /**
     * The record's timestamp, but no later than now, for a task with several inputs. Such a task
     * takes the input whose next record is oldest, so a record from the future would block its
     * partition for as long as another input has a backlog.
     */
    public static final TimestampExtractor NOT_IN_FUTURE =
            (record, _) -> Math.clamp(record.timestamp(), 0, System.currentTimeMillis());

    private InputTimestamps() {}
}
