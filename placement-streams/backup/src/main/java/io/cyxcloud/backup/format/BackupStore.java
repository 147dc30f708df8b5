package io.cyxcloud.backup.format;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Storage for checkpoints, steps and archived events: named, write-once files. A name is a relative
 * path with slashes. Calls block, and implementations are thread-safe.
 */
public interface BackupStore {
    /** The size limit of a file, which is held in memory while it is read or written. */
    int FILE_BYTES_MAX = (32 << 20) - 1; // With a format byte, it fills one chunk of any scheme.

    /** A larger file of an export is damaged. Its steps may exceed the limit above. */
    int EXPORTED_BYTES_MAX = 48 << 20;

    /**
     * Returns a file's content; empty if it does not exist.
     *
     * @throws IOException if it cannot be read, or its existence cannot be determined
     * @throws io.cyxcloud.runtime.error.OperatorException if it is permanently damaged
     */
    Optional<byte[]> find(String name) throws IOException;

    /**
     * Creates a file atomically. It is durable when this method returns, and never partially
     * visible.
     *
     * @return false if the file already exists, in which case it is unchanged
     */
    boolean create(String name, byte[] content) throws IOException;

    /** Returns the names that start with a prefix, in ascending order. */
    List<String> list(String prefix) throws IOException;

    /** Like {@link #list}, but need not hold all names. They come in any order, and may repeat. */
    default void forEachName(String prefix, Consumer<String> sink) throws IOException {
        list(prefix).forEach(sink);
    }

    /** Deletes a file without keeping any history. Has no effect if it does not exist. */
    void delete(String name) throws IOException;

    /**
     * Returns a view in which a file counts as damaged if it needs a key version that can be
     * destroyed. Such views are equal until the key is rotated.
     */
    default BackupStore withCurrentKeyOnly() throws IOException {
        return this;
    }

    /** Returns a view of the files below a prefix, which must end in a slash. */
    default BackupStore under(String prefix) {
        return new PrefixedBackupStore(this, prefix);
    }
}
