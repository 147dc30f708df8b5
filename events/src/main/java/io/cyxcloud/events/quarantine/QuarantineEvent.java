package io.cyxcloud.events.quarantine;

/** Events of {@code cyx.quarantine}. Immutable. */
public sealed interface QuarantineEvent {
    /**
     * Consecutive foreign records that every consumer skips. The records stay in their topic.
     *
     * @param lastOffset inclusive
     */
    record RecordsQuarantined(
            String topic, int partition, long firstOffset, long lastOffset, String reason)
            implements QuarantineEvent {
        public RecordsQuarantined {
            if (firstOffset < 0 || lastOffset < firstOffset) {
                throw new IllegalArgumentException(
                        "invalid offset range " + firstOffset + " to " + lastOffset);
            }
        }

        public long recordCount() {
            return lastOffset - firstOffset + 1;
        }
    }

    /** An operator has acknowledged the first {@code recordCount} quarantined records. */
    record QuarantineAcknowledged(long recordCount) implements QuarantineEvent {}

    /** The metadata software cannot decode a record that newer CyxCloud software wrote. */
    record NewerRecordFound(String topic, int partition, long offset, String reason)
            implements QuarantineEvent {}

    /** The record of the partition's last {@link NewerRecordFound} no longer blocks it. */
    record NewerRecordPassed(String topic, int partition) implements QuarantineEvent {}
}
