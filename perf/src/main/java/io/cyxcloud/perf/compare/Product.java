package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/** An object store that a comparison can start. */
interface Product {
    /** Returns the short name used in tables. */
    String name();

    /** Returns the version and settings, for the report's heading. */
    String description() throws InterruptedException;

    /**
     * Starts one server per machine in a directory, and returns once all are ready. A single
     * machine can be started again on its data, and keeps its credentials.
     *
     * @param started receives the servers, which the caller must kill even if this method fails
     */
    void start(Disks disks, Path directory, List<BenchServer> started)
            throws IOException, InterruptedException;

    /** Waits for work that is done only once after an installation. */
    default void awaitInstalled() throws IOException, InterruptedException {}

    /** Waits until every object of a machine's server is stored in its final form. */
    default void awaitBackgroundWork(Path machine) throws InterruptedException {}

    /** Waits until an empty disk that has replaced another one protects all these keys. */
    default void awaitRebuilt(Path machine, Path disk, List<String> keys)
            throws IOException, InterruptedException {
        throw new UnsupportedOperationException(name() + " does not report rebuilds");
    }

    /** Returns the status of a GET, or 0 if there is no response within 2 s. */
    static int httpStatus(URI uri) throws IOException {
        var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(2_000);
        connection.setReadTimeout(2_000);
        try {
            return connection.getResponseCode();
        } catch (IOException notListening) {
            return 0;
        } finally {
            connection.disconnect();
        }
    }

    /** Returns 256 random bits. */
    static byte[] randomKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return key;
    }
}
