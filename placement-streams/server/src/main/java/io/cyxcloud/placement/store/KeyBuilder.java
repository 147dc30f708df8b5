package io.cyxcloud.placement.store;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;

/**
 * Builds the key of a row from a table byte and fields, so that keys sort by their fields in order.
 * Numbers are big-endian and text is UTF-8. Not thread-safe.
 */
public final class KeyBuilder {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

    public KeyBuilder(char table) {
        out.write(table);
    }

    public KeyBuilder uuid(UUID id) {
        out.writeBytes(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .array());
        return this;
    }

    public KeyBuilder bytes(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    public KeyBuilder text(String text) {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /**
     * Appends UTF-8 with 0x00 encoded as 0x00 0xFF, and then 0x00 0x00. Use it for text that is
     * followed by more fields.
     */
    public KeyBuilder escaped(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int from = 0;
        for (int at = 0; at < bytes.length; at++) {
            if (bytes[at] == 0) {
                out.write(bytes, from, at + 1 - from);
                out.write(0xFF);
                from = at + 1;
            }
        }
        out.write(bytes, from, bytes.length - from);
        return number(0, 2);
    }

    public KeyBuilder number(long value, int bytes) {
        for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
            out.write((int) (value >>> shift));
        }
        return this;
    }

    public KeyBuilder number(long value) {
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        return this;
    }

    public Bytes key() {
        return Bytes.wrap(out.toByteArray());
    }
}
