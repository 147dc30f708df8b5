package io.cyxcloud.infra.archive;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory archive with a size limit, for a disk on which other data has priority. Not thread-safe.
 */
final class BoundedFolder implements Archive {
    /**
 * Nodes reject shards below 64 MiB of free space. The archive stops well before that.
 */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private final Path bounded;
    private final ArchiveFolder folder;
    private final long bytesMax;
    private long bytes;

    /**
 * Opens the archive and measures the space already used.
 * @param bounded the directory whose entire contents count toward the limit
 * @param name the export's subdirectory
 */
    BoundedFolder(Path bounded, String name, long bytesMax) throws IOException {
        this.bounded = DurableFiles.createDirectories(bounded);
        this.folder = new ArchiveFolder(bounded.resolve(name));
        this.bytesMax = bytesMax;
        try (Stream<Path> tree = Files.walk(bounded)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
        }
    }

    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return folder.find(name);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        if (bytes + content.length > bytesMax) {
            throw new IOException(
                    "%,d bytes are in %s, and more would exceed node.logCopyMax".formatted(bytes, bounded));
        }
        if (Files.getFileStore(bounded).getUsableSpace() - content.length < FREE_BYTES_MIN) {
            throw new IOException("the disk is nearly full");
        }
        boolean made = folder.create(name, content);
        bytes += made ? content.length : 0;
        return made;
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
