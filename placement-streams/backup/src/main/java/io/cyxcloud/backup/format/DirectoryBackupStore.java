package io.cyxcloud.backup.format;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A backup in a local directory. A file gets its final name only once it is durable. A crash can
 * leave {@code .*.part} files, which are ignored. The file system must support hard links.
 *
 * @param root the directory, created with the first file
 */
public record DirectoryBackupStore(Path root) implements BackupStore {
    @Override
    public Optional<byte[]> find(String name) throws IOException {
        // Names can come from manifests.
        if (name.startsWith("/") || name.contains("\0") || ("/" + name + "/").contains("/../")) {
            throw new OperatorException(name + " is not a file in " + root);
        }
        try {
            if (Files.size(root.resolve(name)) > EXPORTED_BYTES_MAX) {
                throw new OperatorException(name + " in " + root + " is damaged: it is too large");
            }
            return Optional.of(Files.readAllBytes(root.resolve(name)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        DurableFiles.createParents(root.resolve(name));
        return DurableFiles.create(root.resolve(name), content);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        Path directory = root.resolve(prefix.substring(0, prefix.lastIndexOf('/') + 1));
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> tree = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            return tree.filter(Files::isRegularFile)
                    .map(file -> root.relativize(file).toString())
                    .filter(name ->
                            name.startsWith(prefix) && !name.matches("(.*/)?\\.[^/]*\\.part"))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        if (Files.deleteIfExists(root.resolve(name))) {
            DurableFiles.syncParent(root.resolve(name));
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
