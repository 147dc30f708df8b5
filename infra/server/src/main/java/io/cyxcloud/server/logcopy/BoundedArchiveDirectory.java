package io.cyxcloud.server.logcopy;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory archive with a size limit, for a disk on which other data has priority. Not
 * thread-safe.
 */
final class BoundedArchiveDirectory implements Archive {
    /** Nodes reject shards below 64 MiB of free space. The archive stops well before that. */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private final Path root;
    private final ArchiveDirectory directory;
    private final long bytesMax;
    private long bytes;

    /**
     * Opens the archive and measures the space already used.
     *
     * @param root the directory whose entire contents count toward the limit
     * @param name the export's subdirectory
     */
    BoundedArchiveDirectory(Path root, String name, long bytesMax) throws IOException {
        this.root = DurableFiles.createDirectories(root);
        this.directory = new ArchiveDirectory(root.resolve(name));
        this.bytesMax = bytesMax;
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
        }
    }

    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return directory.find(name);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        if (bytes + content.length > bytesMax) {
            throw new IOException(
                    "%,d bytes are in %s, and more would exceed node.logCopyMax"
                            .formatted(bytes, root));
        }
        if (Files.getFileStore(root).getUsableSpace() - content.length < FREE_BYTES_MIN) {
            throw new IOException("the disk is nearly full");
        }
        boolean created = directory.create(name, content);
        bytes += created ? content.length : 0;
        return created;
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
