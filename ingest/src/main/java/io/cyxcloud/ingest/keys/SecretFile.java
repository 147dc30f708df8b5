package io.cyxcloud.ingest.keys;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** Atomically writes files that only their owner may read. */
final class SecretFile {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private SecretFile() {}

    /** Throws {@code KEY} if users other than the owner can read the file. */
    static void requireOwnerOnly(Path file) throws IOException {
        if (!OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file))) {
            throw new IngestException(
                    IngestException.Kind.KEY,
                    file + " is readable by other users: expected mode 600");
        }
    }

    /** Creates the file atomically. If another process created it first, that file is kept. */
    static void createOnce(Path file, String line) throws IOException {
        var _ =
                DurableFiles.create(
                        file, line.getBytes(StandardCharsets.US_ASCII), DurableFiles.OWNER_ONLY);
    }

    /** Replaces the file atomically. */
    static void replace(Path file, String line) throws IOException {
        DurableFiles.replace(file, line, DurableFiles.OWNER_ONLY);
    }
}
