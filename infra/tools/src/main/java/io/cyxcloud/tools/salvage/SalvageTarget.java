package io.cyxcloud.tools.salvage;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;

/** The destination for salvaged objects. Thread-safe. */
public interface SalvageTarget {
    /** Creates the buckets. Called before any version is stored. */
    void begin(Collection<String> buckets) throws IOException;

    /**
     * Stores a version. The versions of an object arrive sequentially, oldest first.
     *
     * @param file the content, on the file system of {@link #scratch}; the target may move it
     */
    void store(FoundVersion version, Path file) throws IOException;

    /** Describes the failure to store a version, or to write its file, for the user. */
    default String describe(Exception failure) {
        return OperatorException.describe(failure);
    }

    /** Makes all stored versions durable. */
    default void finish() throws IOException {}

    /** Returns a directory for temporary files. */
    Path scratch();
}
