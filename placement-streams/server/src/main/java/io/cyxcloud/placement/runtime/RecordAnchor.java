package io.cyxcloud.placement.runtime;

import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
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
}
