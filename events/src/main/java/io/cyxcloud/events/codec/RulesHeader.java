package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.RulesRange;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka header with the rules version of a record's writer, 4 bytes big-endian. A partition is
 * folded under the highest version so far. The format must never change.
 */
public final class RulesHeader {
    public static final String NAME = "cyx-rules";

    private RulesHeader() {}

    /** Sets the header, which the first version omits, and returns the headers. */
    public static Headers add(Headers headers, int version) {
        return version == RulesRange.FIRST
                ? headers
                : headers.remove(NAME)
                        .add(NAME, ByteBuffer.allocate(Integer.BYTES).putInt(version).array());
    }

    /** Returns a record's version. That of a foreign record is the first. */
    public static int find(Headers headers, String topic, byte @Nullable [] value) {
        Header header = headers.lastHeader(NAME);
        return header == null
                        || header.value() == null
                        || header.value().length != Integer.BYTES
                        || value == null
                        || !RecordMarker.isPresent(headers, topic, value)
                ? RulesRange.FIRST
                : Math.max(RulesRange.FIRST, ByteBuffer.wrap(header.value()).getInt());
    }
}
