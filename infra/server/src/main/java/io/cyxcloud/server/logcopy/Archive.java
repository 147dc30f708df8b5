package io.cyxcloud.server.logcopy;

import java.io.IOException;
import java.util.Optional;

/** Storage for a log export: small, named, write-once files. Calls block. */
public interface Archive {
    Optional<byte[]> find(String name) throws IOException;

    /**
     * Creates a file atomically. It is complete when this method returns, and never partially
     * visible.
     *
     * @return false if the file already exists, in which case it is unchanged
     */
    boolean create(String name, byte[] content) throws IOException;
}
