package io.cyxcloud.infra.archive;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An export in a folder. A file gets its name when it is durable; what a crash leaves is called
 * {@code *.part} and counts for nothing. The file system must have hard links.
 *
 * @param root made with the first file
 */
public record ArchiveFolder(Path root) implements Archive {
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
