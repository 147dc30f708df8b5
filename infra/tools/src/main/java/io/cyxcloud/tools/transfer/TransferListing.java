package io.cyxcloud.tools.transfer;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Recursively lists a local directory or an S3 prefix, in any order. Blocking. */
final class TransferListing {
    static final ScratchCodec<TransferItem> ITEM =
            new ScratchCodec<>(
                    (out, item) -> {
                        out.writeUTF(item.name());
                        out.writeLong(item.sizeBytes());
                        out.writeLong(item.modifiedMs());
                        out.writeUTF(item.etag());
                    },
                    in ->
                            new TransferItem(
                                    in.readUTF(), in.readLong(), in.readLong(), in.readUTF()));

    private final Consumer<TransferItem> sink;

    private TransferListing(Consumer<TransferItem> sink) {
        this.sink = sink;
    }

    /** Lists a location. A directory or prefix that does not exist is empty. */
    static void forEach(TransferLocation place, S3Endpoint endpoint, Consumer<TransferItem> sink)
            throws IOException {
        TransferListing listing = new TransferListing(sink);
        switch (place) {
            case Local(Path path) -> listing.scan(path);
            case Remote remote -> {
                Remote directory = remote.asDirectory();
                endpoint.list(directory, item -> listing.add(directory, item));
            }
        }
    }

    private void add(Remote directory, TransferItem item) {
        String name = item.name().substring(directory.key().length());
        sink.accept(new TransferItem(name, item.sizeBytes(), item.modifiedMs(), item.etag()));
    }

    /** Follows links. Broken links and special files are listed too, so that their copy fails. */
    private void scan(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        Files.walkFileTree(
                root,
                Set.of(FileVisitOption.FOLLOW_LINKS),
                Integer.MAX_VALUE,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        sink.accept(
                                new TransferItem(
                                        name(root, file),
                                        attributes.size(),
                                        attributes.lastModifiedTime().toMillis(),
                                        ""));
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof FileSystemLoopException) {
                            throw new OperatorException(
                                    file + " is a link to a directory that contains it; remove it");
                        }
                        throw failure;
                    }
                });
    }

    /**
     * Returns a file's relative name. One that cannot be decoded is percent-encoded and marked, so
     * that it stays distinct from all others and {@link TransferLocation#resolve} rejects it.
     */
    private static String name(Path root, Path file) {
        Path relative = root.relativize(file);
        try {
            if (Path.of(relative.toString()).equals(relative)) {
                return relative.toString();
            }
        } catch (InvalidPathException _) {
            // The locale's encoding has no replacement character.
        }
        List<String> segments = List.of(file.toUri().getRawPath().split("/"));
        int first = segments.size() - relative.getNameCount();
        return String.join("/", segments.subList(first, segments.size()))
                + TransferItem.UNDECODABLE;
    }
}
