package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import java.io.IOException;
import java.nio.file.Path;

/** An object store that a comparison can start. */
interface Product {
    /** Returns the short name used in tables. */
    String name();

    /** Returns the version and settings, for the report's heading. */
    String description() throws InterruptedException;

    /**
     * Starts a server with its {@link Disks} in a directory, and returns once it is ready. A failed
     * start leaves no process behind.
     */
    BenchServer start(Layout layout, int diskCount, Path directory)
            throws IOException, InterruptedException;

    /** Takes disks from the server in a directory. They stay down. */
    void pullDisks(Path directory, int count) throws IOException;
}
