package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.jobs.copy.ContentMatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The matches that the last run of a mirror found. Each mirror has one file, with a digest of a
 * name and its match on each line. A damaged or missing file only costs comparisons. Blocking and
 * thread-safe.
 */
final class MatchCache {
    /** Removes the files of mirrors that no longer run, and spares a monthly one. */
    private static final Duration UNUSED_MAX = Duration.ofDays(90);

    private static final int DIGEST_DIGITS = 32;

    private final Path directory;
    private final Path file;
    private final Set<String> digests;

    /** Reads the file of a mirror, which any text identifies. */
    MatchCache(Path directory, String mirror) {
        this.directory = directory;
        this.file = directory.resolve(digest(mirror));
        this.digests = read(file);
    }

    private static Set<String> read(Path file) {
        try {
            return Set.copyOf(Files.readAllLines(file, ISO_8859_1));
        } catch (IOException _) {
            return Set.of();
        }
    }

    boolean contains(String name, ContentMatch match) {
        return digests.contains(digest(name + "\0" + match));
    }

    /** Replaces the file with the given matches by name. */
    void write(Stream<Map.Entry<String, ContentMatch>> matches, Instant now) throws IOException {
        DurableFiles.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Stream<Path> all = Files.list(directory)) {
            for (Path other : all.toList()) {
                // Unlike Files, File does not throw if another mirror has just removed it.
                long writtenMs = other.toFile().lastModified();
                if (writtenMs > 0 && writtenMs < now.minus(UNUSED_MAX).toEpochMilli()) {
                    Files.deleteIfExists(other);
                }
            }
        }
        DurableFiles.replace(
                file,
                matches.map(one -> digest(one.getKey() + "\0" + one.getValue()) + "\n")
                        .collect(Collectors.joining()),
                DurableFiles.OWNER_ONLY);
    }

    private static String digest(String text) {
        return MessageDigests.sha256Hex(text).substring(0, DIGEST_DIGITS);
    }
}
