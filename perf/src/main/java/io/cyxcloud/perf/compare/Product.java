package io.cyxcloud.perf.compare;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** An object store that a comparison can start. */
interface Product {
    /** Returns the short name used in tables. */
    String name();

    /** Returns the version and settings, for the report's heading. */
    String description() throws InterruptedException;

    /**
     * Starts a server with its data in an empty directory, and returns once it is ready. A failed
     * start leaves no process behind.
     */
    Server start(Layout layout, Path directory) throws IOException, InterruptedException;

    /**
     * A running server.
     *
     * @param process the root of its process tree; closing it kills the server
     */
    record Server(URI endpoint, AwsCredentials credentials, ServerProcess process) {}

    /** Kills storage nodes of the server in a directory. They stay down. */
    void killNodes(Path directory, int count) throws IOException;
}
