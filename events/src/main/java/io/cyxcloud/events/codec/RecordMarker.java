package io.cyxcloud.events.codec;

import io.cyxcloud.events.topic.TopicPrefix;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;

/**
 * The Kafka header that identifies a record as written by CyxCloud: {@value #HEADER}, whose value
 * is the CRC32C of the topic's base name in UTF-8 followed by the record's value, 4 bytes
 * big-endian.
 *
 * <p>The checksum ties the marker to one value on one topic, so a tool that copies headers to other
 * content does not produce a marked record. The marker is not authentication. Its format must never
 * change: old software relies on it to recognize records of new software. Thread-safe.
 */
public final class RecordMarker {
    public static final String HEADER = "cyx";

    /** A value serializer for Kafka Streams sinks that marks each record. */
    public static final Serializer<byte[]> SERIALIZER =
            new Serializer<>() {
                @Override
                public byte[] serialize(String topic, byte[] value) {
                    throw new IllegalStateException("cannot mark a record without its headers");
                }

                @Override
                public byte[] serialize(String topic, Headers headers, byte[] value) {
                    add(headers, topic, value);
                    return value;
                }
            };

    private RecordMarker() {}

    /** Returns new headers that contain the marker of this value, and any others. */
    public static Headers of(String topic, byte[] value, Header... others) {
        return new RecordHeaders(List.of(others)).add(HEADER, checksum(topic, value));
    }

    /** Adds the marker of this value to the headers, replacing any previous marker. */
    public static void add(Headers headers, String topic, byte[] value) {
        headers.remove(HEADER).add(HEADER, checksum(topic, value));
    }

    /** Returns whether a record has the marker of its value. */
    public static boolean isPresent(ConsumerRecord<byte[], byte[]> record) {
        return record.value() != null
                && isPresent(record.headers(), record.topic(), record.value());
    }

    /** Returns whether the last {@value #HEADER} header is the marker of this value. */
    public static boolean isPresent(Headers headers, String topic, byte[] value) {
        Header marker = headers.lastHeader(HEADER);
        return marker != null && Arrays.equals(marker.value(), checksum(topic, value));
    }

    private static byte[] checksum(String topic, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(TopicPrefix.strip(topic).getBytes(StandardCharsets.UTF_8));
        crc.update(value);
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
    }
}
