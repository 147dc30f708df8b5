package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.log.RecordCursor;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one record of a partition. A log that lost its tail has no record at this offset, or
 * one with another checksum.
 *
 * @param checksum CRC-32C of the record's key and value
 */
public record RecordAnchor(long offset, int checksum) {
    public static RecordAnchor of(long offset, byte @Nullable [] key, byte @Nullable [] value) {
        CRC32C crc = new CRC32C();
        if (key != null) {
            crc.update(key);
        }
        if (value != null) {
            crc.update(value);
        }
        return new RecordAnchor(offset, (int) crc.getValue());
    }

    /** Returns whether this is the anchor of the record. */
    public boolean matches(ConsumerRecord<byte[], byte[]> record) {
        return equals(of(record.offset(), record.key(), record.value()));
    }

    /**
     * Returns why a fold cannot continue in a partition after its last record; empty if it can.
     * Blocking; opens the partition in the cursor.
     *
     * @param applied null if the fold has applied no record of the partition
     */
    public static Optional<String> mismatch(
            RecordCursor log, TopicPartition source, @Nullable RecordAnchor applied) {
        var _ = log.open(source);
        if (log.beginning() > (applied == null ? 0 : applied.offset)) {
            return Optional.of(source + " is truncated beyond it");
        }
        if (applied == null) {
            return Optional.empty();
        }
        ConsumerRecord<byte[], byte[]> record = log.at(applied.offset);
        return record != null && applied.matches(record)
                ? Optional.empty()
                : Optional.of(LogEvidence.replaced(source, applied));
    }
}
