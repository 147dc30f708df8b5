package io.cyxcloud.machine.disk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** JSON objects with a {@code crc32c} field that covers the compact form of the other fields. */
public final class CheckedJson {
    private static final String CHECKSUM = "crc32c";
    private static final int SIZE_BYTES_MAX = 6 << 20; // a ledger of 4 MiB in Base64

    private CheckedJson() {}

    public static String encode(Object value) {
        ObjectNode fields = Json.MAPPER.valueToTree(value);
        return fields.put(CHECKSUM, checksum(fields)).toPrettyString() + "\n";
    }

    /** Throws {@link IOException} if the text is malformed or damaged. */
    static <T> T decode(String text, Class<T> type) throws IOException {
        return Json.STORED.treeToValue(verify(text), type);
    }

    static ObjectNode verify(String text) throws IOException {
        if (!(Json.MAPPER.readTree(text) instanceof ObjectNode fields)) {
            throw new IOException("expected a JSON object");
        }
        JsonNode stored = fields.remove(CHECKSUM);
        if (stored == null || stored.asLong() != checksum(fields)) {
            throw new IOException("its checksum does not match");
        }
        return fields;
    }

    /** Throws {@link IOException} if the file is missing, malformed or damaged. */
    public static <T> T read(Path file, Class<T> type) throws IOException {
        return decode(text(file), type);
    }

    /**
     * Like {@link #read(Path, Class)}, for files that short commands read. Jackson's mapping takes
     * a sixth of their CPU time.
     *
     * @param mapping throws {@link IllegalArgumentException} if a field is missing or invalid
     */
    static <T> T read(Path file, Function<JsonNode, T> mapping) throws IOException {
        try {
            return mapping.apply(verify(text(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns whether a file has exactly this text. */
    public static boolean has(Path file, String text) {
        byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(wanted.length + 1), wanted);
        } catch (IOException _) {
            return false; // Missing or unreadable.
        }
    }

    private static String text(Path file) throws IOException {
        try (InputStream in = GuardedFiles.open(file)) {
            return new String(in.readNBytes(SIZE_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    private static long checksum(ObjectNode fields) {
        CRC32C crc = new CRC32C();
        crc.update(fields.toString().getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }
}
