package io.cyxcloud.events.codec;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * The Kafka header that names a recovery of the log by its Unix time in ms, or 0 for none. On a
 * command, it is the latest recovery before the sender began its work. Padding with this header is
 * a recovery's <em>fence</em>: the partition then rejects commands that name any other.
 */
public final class RecoveryHeader {
    private static final String NAME = "cyx-recovery";

    private RecoveryHeader() {}

    public static Header of(long recoveredMs) {
        return new RecordHeader(NAME, ByteBuffer.allocate(Long.BYTES).putLong(recoveredMs).array());
    }

    public static OptionalLong find(Headers headers) {
        Header header = headers.lastHeader(NAME);
        return header == null || header.value() == null || header.value().length != Long.BYTES
                ? OptionalLong.empty()
                : OptionalLong.of(ByteBuffer.wrap(header.value()).getLong());
    }
}
