package io.cyxcloud.perf.transport;

import java.util.concurrent.CompletableFuture;

/** A client and a server of one transport in this process, connected by a socket. */
interface TransportLoad extends AutoCloseable {
    String name();

    /** Sends one request. The future completes when the response arrives. Thread-safe. */
    CompletableFuture<?> request();

    @Override
    void close();
}
