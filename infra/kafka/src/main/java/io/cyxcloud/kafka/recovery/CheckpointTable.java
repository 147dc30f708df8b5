package io.cyxcloud.kafka.recovery;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Kafka's text checkpoints: a version, a row count, and rows that end with an offset. They have no
 * checksum, so a well-formed table may still be wrong. Blocking and thread-safe.
 */
final class CheckpointTable {
    private static final Pattern ROW = Pattern.compile("((?:[\\w.-]+ )?\\d{1,9}) (\\d{1,18})");

    private CheckpointTable() {}

    /** Returns the offsets by the rest of their rows; none if the file is missing or malformed. */
    static Map<String, Long> read(Path file) throws IOException {
        List<String> lines = text(file).lines().toList();
        Map<String, Long> rows = new LinkedHashMap<>();
        lines.stream()
                .skip(2)
                .map(ROW::matcher)
                .filter(Matcher::matches)
                .forEach(row -> rows.put(row.group(1), Long.valueOf(row.group(2))));
        return format(rows).lines().toList().equals(lines) ? rows : Map.of();
    }

    /** Returns whether the file is a well-formed table without rows. */
    static boolean hasNoRows(Path file) throws IOException {
        return text(file).equals(format(Map.of()));
    }

    /** Durably replaces the file, unless it already has these rows. */
    static void write(Path file, Map<String, Long> rows) throws IOException {
        boolean isAbsent = rows.isEmpty() && Files.notExists(file);
        if (!isAbsent && !text(file).equals(format(rows))) {
            DurableFiles.replace(file, format(rows));
        }
    }

    /** Returns a small file's bytes as characters; none if it is missing. */
    static String text(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private static String format(Map<String, Long> rows) {
        StringBuilder text = new StringBuilder("0\n" + rows.size() + "\n");
        rows.forEach((key, offset) -> text.append(key).append(' ').append(offset).append('\n'));
        return text.toString();
    }
}
