package io.cyxcloud.infra.transfer;

import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.transfer.Place.Local;
import io.cyxcloud.infra.transfer.Place.Remote;
import io.cyxcloud.infra.transfer.core.Item;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Recursively lists a local directory or an S3 prefix, sorted by name. Blocking.
 */
final class Listing {
    /**
 * Items are held in memory, at a few hundred bytes each.
 */
    private static final int ITEMS_MAX = 1_000_000;

    private final SortedMap<String, Item> items = new TreeMap<>();
    private final Place place;

    private Listing(Place place) {
        this.place = place;
    }

    /**
 * Lists a location. The result is empty if the directory or prefix does not exist.
 */
    static SortedMap<String, Item> of(Place place, S3Endpoint endpoint) throws IOException {
        Listing listing = new Listing(place);
        switch (place) {
            case Local(Path path) -> listing.walk(path);
            case Remote remote -> {
                Remote folder = remote.asFolder();
                endpoint.list(folder, item -> listing.add(folder, item));
            }
        }
        return listing.items;
    }

    private void add(Remote folder, Item item) {
        String name = item.name().substring(folder.key().length());
        if (!name.isEmpty() && !name.endsWith("/")) { // Skip directory markers.
            add(new Item(name, item.sizeBytes(), item.modifiedMs()));
        }
    }

    private void walk(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file : (Iterable<Path>) tree.filter(Files::isRegularFile)::iterator) {
                add(
                        new Item(
                                root.relativize(file).toString().replace('\\', '/'),
                                Files.size(file),
                                Files.getLastModifiedTime(file).toMillis()));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void add(Item item) {
        if (items.size() == ITEMS_MAX) {
            throw new OperatorException(
                    "%s has more than %,d files; transfer its subdirectories separately".formatted(place, ITEMS_MAX));
        }
        items.put(item.name(), item);
    }
}
