package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.TopicPrefix;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads the headers by which a derived event identifies the record that it was derived
 * from.
 */
public final class EventIds {
    /** Identifies a derived event, usually as {@code topic/partition/offset/index}. */
    public static final String EVENT_ID_HEADER = "cyx-event-id";

    /** The {@link RecordAnchor#checksum} of an event's command: 4 bytes, big-endian. */
    static final String SOURCE_CHECKSUM_HEADER = "cyx-source-crc";

    private static final int PARTS = 4;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private EventIds() {}

    /**
     * Returns the id header for an event that occurs only once, regardless of its source record.
     */
    public static Headers of(String id) {
        return new RecordHeaders().add(EVENT_ID_HEADER, id.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the id header for the event with this index among those derived from a record. */
    public static Headers of(String topic, int partition, long offset, int index) {
        return of(TopicPrefix.strip(topic) + "/" + partition + "/" + offset + "/" + index);
    }

    /** Returns false if the event names the checksum of a different command. */
    public static boolean matchesSource(
            Headers event, byte @Nullable [] key, byte @Nullable [] value) {
        Header checksum = event.lastHeader(SOURCE_CHECKSUM_HEADER);
        return checksum == null
                || Arrays.equals(checksum.value(), sourceChecksum(RecordAnchor.of(0, key, value)));
    }

    static byte[] sourceChecksum(RecordAnchor source) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(source.checksum()).array();
    }

    /** Returns the offset of the record that an event was derived from; -1 if it names none. */
    public static long sourceOffset(Headers headers) {
        return number(headers, 2);
    }

    /**
     * Returns the partition of that record; -1 if it names none. After a growth, several partitions
     * of object commands share one of events.
     */
    public static int sourcePartition(Headers headers) {
        return (int) number(headers, 1);
    }

    /** Returns the partition of a topic that has the events of a partition of commands. */
    public static TopicPartition eventPartition(RecordCursor log, String topic, int source) {
        int count = log.partitionCount(topic);
        return new TopicPartition(topic, count == 0 ? source : source % count);
    }

    private static long number(Headers headers, int part) {
        Header id = headers.lastHeader(EVENT_ID_HEADER);
        if (id == null || id.value() == null) {
            return -1;
        }
        String[] parts = new String(id.value(), StandardCharsets.UTF_8).split("/", -1);
        boolean wellFormed = parts.length == PARTS && NUMBER.matcher(parts[part]).matches();
        return wellFormed ? Long.parseLong(parts[part]) : -1;
    }
}
