package io.cyxcloud.infra.archive;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An export in a folder that has so many bytes for it, on a disk that others need more. For one
 * thread.
 */
final class BoundedFolder implements Archive {
    /** Nodes refuse shards with less than 64 MiB: this gives way long before. */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private final Path bounded;
    private final ArchiveFolder folder;
    private final long bytesMax;
    private long bytes;

    /**
     * Looks how much there is.
     *
     * @param bounded with everything that counts
     * @param name of the export's folder in it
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
                    "%,d bytes are in %s, and node.logCopyMax allows no more"
                            .formatted(bytes, bounded));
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
