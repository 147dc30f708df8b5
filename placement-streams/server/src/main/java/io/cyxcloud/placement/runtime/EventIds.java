package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.TopicPrefix;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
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
        Header id = headers.lastHeader(EVENT_ID_HEADER);
        if (id == null || id.value() == null) {
            return -1;
        }
        String[] parts = new String(id.value(), StandardCharsets.UTF_8).split("/", -1);
        boolean wellFormed = parts.length == PARTS && parts[2].matches("[0-9]{1,18}");
        return wellFormed ? Long.parseLong(parts[2]) : -1;
    }
}
