package io.cyxcloud.backup.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Marks a shard directory as part of a restored log. It lists the hashes of the backup files that
 * the recovery found, for the next recovery. One that an operator has created is empty. Blocking
 * and thread-safe.
 */
public record AdmissionFile(Path directory, LogId log) {
    private static final Pattern HASH = Pattern.compile("\\d{1,6}");

    /** Returns the path, which is the same for all generations on the same brokers. */
    public Path path() {
        return directory.resolve("admitted-to-" + log.cluster());
    }

    public boolean exists() {
        return Files.exists(path());
    }

    public void write(Collection<Integer> hashes) throws IOException {
        DurableFiles.replace(
                path(), hashes.stream().map(hash -> hash + "\n").collect(Collectors.joining()));
    }

    /** Returns the hashes that can be read. Every other admitted directory has them too. */
    List<Integer> read() {
        try {
            return Files.readAllLines(path(), ISO_8859_1).stream()
                    .filter(HASH.asMatchPredicate())
                    .map(Integer::valueOf)
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}
