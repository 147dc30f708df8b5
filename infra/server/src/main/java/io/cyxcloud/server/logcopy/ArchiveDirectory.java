package io.cyxcloud.server.logcopy;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An archive in a local directory. A file gets its final name only once it is durable. A crash can
 * leave {@code *.part} files, which are ignored. The file system must support hard links.
 *
 * @param root the directory, created with the first file
 */
public record ArchiveDirectory(Path root) implements Archive {
    @Override
    public Optional<byte[]> find(String name) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(root.resolve(name)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        DurableFiles.createDirectories(root);
        return DurableFiles.create(root.resolve(name), content);
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
