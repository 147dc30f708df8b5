package io.cyxcloud.e2e.support;

import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Delays the rebuild of an object partition for as long as a test needs. */
public final class BlockedStore {
    private BlockedStore() {}

    /**
     * Deletes the state of a stopped instance, and puts a file in the place of its first object
     * store. That store is rebuilt once the returned file is deleted.
     */
    public static Path create(Path state) throws IOException {
        Path store;
        try (Stream<Path> tree = Files.walk(state)) {
            store = tree.filter(one -> one.endsWith("stores/objects-0")).findAny().orElseThrow();
        }
        DirectoryTree.delete(state);
        Files.createDirectories(store.getParent());
        return Files.createFile(store);
    }
}
