package io.cyxcloud.placement.runtime;

import org.apache.kafka.common.header.Headers;

/**
 * The coordinates of the record that is being decided.
 *
 * @param timestampMs the record's timestamp, Unix ms
 * @param isOutdated whether its sender began its work before the latest recovery of the log
 * @param rules the rules version under which it must be decided
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record InputRecord(
        String topic,
        int partition,
        RecordAnchor anchor,
        byte[] key,
        long timestampMs,
        boolean isOutdated,
        int rules) {
    public long offset() {
        return anchor.offset();
    }

    public InputRecord withTimestamp(long newTimestampMs) {
        return new InputRecord(topic, partition, anchor, key, newTimestampMs, isOutdated, rules);
    }

    /** Returns the id header of the event with this index among those derived from the record. */
    public Headers eventId(int index) {
        return EventIds.of(topic, partition, offset(), index);
    }
}
