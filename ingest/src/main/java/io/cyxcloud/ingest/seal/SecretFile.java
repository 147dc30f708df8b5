package io.cyxcloud.ingest.seal;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.ingest.IngestException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** Files of one line that only their owner may read, written whole or not at all. */
final class SecretFile {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private SecretFile() {}

    /** Throws {@code KEY} when others than the owner may read the file. */
    static void requireOwnerOnly(Path file) throws IOException {
        if (!OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file))) {
            throw new IngestException(
                    IngestException.Kind.KEY,
                    file + " can be read by others than its owner: expected mode 600");
        }
    }

    /** Links a new file to its name; when another process was first, its file stays. */
    static void createOnce(Path file, String line) throws IOException {
        var _ =
                DurableFiles.create(
                        file, line.getBytes(StandardCharsets.US_ASCII), DurableFiles.OWNER_ONLY);
    }

    /** Puts a new file in the place of the old one, in one step. */
    static void replace(Path file, String line) throws IOException {
        DurableFiles.replace(file, line, DurableFiles.OWNER_ONLY);
    }
}
