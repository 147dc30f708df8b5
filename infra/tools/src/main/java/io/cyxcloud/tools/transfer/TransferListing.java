package io.cyxcloud.tools.transfer;

import io.cyxcloud.runtime.error.OperatorException;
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
import java.util.SortedMap;
import java.util.TreeMap;

/** Recursively lists a local directory or an S3 prefix, sorted by name. Blocking. */
final class TransferListing {
    /** Items are held in memory, at a few hundred bytes each. */
    private static final int ITEMS_MAX = 1_000_000;

    private final SortedMap<String, TransferItem> items = new TreeMap<>();
    private final TransferLocation place;

    private TransferListing(TransferLocation place) {
        this.place = place;
    }

    /** Lists a location. The result is empty if the directory or prefix does not exist. */
    static SortedMap<String, TransferItem> of(TransferLocation place, S3Endpoint endpoint)
            throws IOException {
        TransferListing listing = new TransferListing(place);
        switch (place) {
            case Local(Path path) -> listing.scan(path);
            case Remote remote -> {
                Remote directory = remote.asDirectory();
                endpoint.list(directory, item -> listing.add(directory, item));
            }
        }
        return listing.items;
    }

    private void add(Remote directory, TransferItem item) {
        String name = item.name().substring(directory.key().length());
        add(new TransferItem(name, item.sizeBytes(), item.modifiedMs(), item.etag()));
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
                        add(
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

    private void add(TransferItem item) {
        if (items.size() == ITEMS_MAX) {
            throw new OperatorException(
                    "%s has more than %,d files; transfer its subdirectories separately"
                            .formatted(place, ITEMS_MAX));
        }
        items.put(item.name(), item);
    }
}
