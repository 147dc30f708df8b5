package io.cyxcloud.runtime.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Deletes directory trees. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /** Deletes a directory recursively, if it exists. Lists one directory at a time. */
    public static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        deleteExisting(root);
    }

    private static void deleteExisting(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.list(path)) {
                for (Path entry : entries.toList()) {
                    deleteExisting(entry);
                }
            }
        }
        Files.delete(path);
    }
}
