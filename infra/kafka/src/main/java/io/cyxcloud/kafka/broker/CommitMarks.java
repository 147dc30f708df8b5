package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The high watermarks of a replica's partitions, which tell lost records from torn writes. A mark
 * is written after its records are synced, and is not synced itself. It is thus current after the
 * process has crashed, and a lower bound after a power cut. Methods block.
 *
 * <p>The file has a fixed number of 64-byte lines, so that no line spans two sectors and any damage
 * shows. A line has a topic id, a partition, an offset, padding and their CRC-32C.
 *
 * @param offsets exclusive, by {@link #key}
 * @param isIntact false if marks may be missing
 */
public record CommitMarks(Map<String, Long> offsets, boolean isIntact) {
    public static final String FILE_NAME = "commit-marks";

    /** A default cluster has 77 partitions. Any beyond this rely on Kafka's checkpoints. */
    private static final int LINE_COUNT = 2_048;

    private static final int LINE_BYTES = 64;
    private static final int TEXT_BYTES = 55;
    private static final String UNUSED = line("");

    public static String key(String topicId, int partition) {
        return topicId + " " + partition;
    }

    /** Reads the intact marks in a replica's directory. */
    public static CommitMarks read(Path directory) throws IOException {
        String all;
        try {
            all = Files.readString(directory.resolve(FILE_NAME), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            all = "";
        }
        Map<String, Long> offsets = new LinkedHashMap<>();
        boolean isIntact = all.length() == LINE_COUNT * LINE_BYTES;
        for (int at = 0; at + LINE_BYTES <= all.length(); at += LINE_BYTES) {
            if (all.startsWith(UNUSED, at)) {
                continue;
            }
            String text = all.substring(at, at + TEXT_BYTES).strip();
            if (all.startsWith(line(text), at)) {
                int split = text.lastIndexOf(' ');
                offsets.put(text.substring(0, split), Long.valueOf(text.substring(split + 1)));
            } else {
                isIntact = false;
            }
        }
        return new CommitMarks(offsets, isIntact);
    }

    /** Durably replaces all marks of a replica that is not running. */
    public static void replace(Path directory, Map<String, Long> offsets) throws IOException {
        StringBuilder all = new StringBuilder();
        offsets.forEach((key, offset) -> all.append(line(key + " " + offset)));
        all.repeat(UNUSED, LINE_COUNT - offsets.size());
        DurableFiles.replace(directory.resolve(FILE_NAME), all.toString());
    }

    private static String line(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return text
                + " ".repeat(TEXT_BYTES - text.length())
                + HexFormat.of().toHexDigits((int) crc.getValue())
                + "\n";
    }

    /** Updates marks in place. Thread-safe. */
    static final class Writer implements AutoCloseable {
        private final Map<String, Integer> lines = new HashMap<>();
        private final Map<String, Long> stored;

        /** Unlike a channel, it stays open when a calling thread is interrupted. */
        private final RandomAccessFile file;

        Writer(Path directory) throws IOException {
            stored = new LinkedHashMap<>(read(directory).offsets());
            replace(directory, stored); // a power cut may have left unused lines between them
            stored.keySet().forEach(key -> lines.put(key, lines.size()));
            file = new RandomAccessFile(directory.resolve(FILE_NAME).toFile(), "rw");
        }

        /** Ignores a lower offset: after a crash, a leader announces its last checkpoint again. */
        synchronized void raise(String key, long offset) throws IOException {
            if (offset > stored.getOrDefault(key, 0L)) {
                put(key, offset);
            }
        }

        synchronized void clear(String key) throws IOException {
            put(key, 0);
        }

        private void put(String key, long offset) throws IOException {
            stored.put(key, offset);
            int index = lines.computeIfAbsent(key, _ -> lines.size());
            if (index < LINE_COUNT) {
                file.seek((long) index * LINE_BYTES);
                file.write(line(key + " " + offset).getBytes(StandardCharsets.ISO_8859_1));
            }
        }

        @Override
        public synchronized void close() throws IOException {
            file.close();
        }
    }
}
