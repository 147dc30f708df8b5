package io.cyxcloud.backup.format;

import io.cyxcloud.events.codec.Expansion;
import io.cyxcloud.events.json.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** JSON in gzip, which keeps the {@link Expansion} limit. Thread-safe. */
final class CompressedJson {
    private CompressedJson() {}

    static byte[] encode(Object value) throws IOException {
        var out = new ByteArrayOutputStream();
        var text = new DataOutputStream(new GZIPOutputStream(out));
        Json.MAPPER.writeValue((OutputStream) text, value); // closes it
        byte[] padding = new byte[Expansion.paddingBytes(text.size(), out.size())];
        new Random(0).nextBytes(padding); // The parts of a file must differ.
        out.write(padding);
        return out.toByteArray();
    }

    static <T> @Nullable T decode(byte[] content, Class<T> type) throws IOException {
        try (var text =
                new GZIPInputStream(new ByteArrayInputStream(content)) {
                    private long leftBytes = Expansion.bytesMax(content.length);

                    @Override
                    public int read(byte[] buffer, int offset, int length) throws IOException {
                        int count = super.read(buffer, offset, length);
                        leftBytes -= count;
                        if (leftBytes < 0) {
                            throw new IOException("it expands too much");
                        }
                        return count;
                    }
                }) {
            return Json.STORED.readValue(text, type);
        }
    }
}
