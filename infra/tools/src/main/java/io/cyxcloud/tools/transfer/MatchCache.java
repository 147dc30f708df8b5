package io.cyxcloud.tools.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.jobs.copy.ContentMatch;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
    private final ScratchTable<Boolean> digests;

    /** Reads the file of a mirror, which any text identifies. */
    MatchCache(Path directory, String mirror, Scratch scratch) {
        this.directory = directory;
        this.file = directory.resolve(digest(mirror));
        this.digests = scratch.table(ScratchCodec.FLAG);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            byte[] line = new byte[DIGEST_DIGITS + 1];
            while (in.readNBytes(line, 0, line.length) == line.length) {
                digests.put(true, new String(line, 0, DIGEST_DIGITS, ISO_8859_1));
            }
        } catch (IOException _) {
            // The other items are compared.
        }
    }

    boolean contains(String name, ContentMatch match) {
        return digests.hasKey(digest(name + "\0" + match));
    }

    /** Replaces the file with the given matches. */
    void write(Stream<NamedMatch> matches, Instant now) throws IOException {
        DurableFiles.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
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
                matches.map(one -> digest(one.name() + "\0" + one.match()) + "\n"),
                DurableFiles.OWNER_ONLY);
    }

    private static String digest(String text) {
        return MessageDigests.sha256Hex(text).substring(0, DIGEST_DIGITS);
    }
}
