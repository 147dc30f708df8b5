package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.RecordDecoder;

import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

import java.util.Optional;

/** Decodes the records that a task reads. */
public final class InputRecords {
    private InputRecords() {}

    /**
     * Returns the value, or empty for a foreign record, which has no effect here or in any replay.
     *
     * @throws io.cyxcloud.events.codec.UnknownSchemaException if newer software wrote the record;
     *     that software would not skip it, so this task must stop
     */
    public static <T> Optional<T> decode(
            RecordDecoder<T> decoder, Record<byte[], byte[]> record, RecordMetadata at) {
        return decoder.read(
                at.partition(), at.offset(), record.key(), record.value(), record.headers());
    }
}
