package io.cyxcloud.s3;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.StreamReader;
import io.cyxcloud.ingest.StreamWriter;
import io.cyxcloud.placement.client.Metadata;
import io.cyxcloud.s3.core.Credentials;
import io.cyxcloud.s3.core.KeyLimits;
import io.cyxcloud.s3.handlers.Backend;
import io.cyxcloud.s3.handlers.InventoryObjects;
import io.cyxcloud.s3.handlers.LogObjects;
import io.cyxcloud.s3.handlers.S3Dispatcher;
import io.cyxcloud.s3.http.S3Server;
import io.cyxcloud.s3.http.ServerLimits;
import io.cyxcloud.s3.iam.IamApi;
import io.cyxcloud.s3.iam.IamDirectory;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A running S3 endpoint. Thread-safe. It closes neither the metadata nor the data path. */
public final class S3Gateway implements AutoCloseable {
    private final S3Server server;
    private final LogObjects logObjects;
    private final InventoryObjects inventoryObjects;

    private S3Gateway(S3Server server, Backend backend) {
        this.server = server;
        this.logObjects = new LogObjects(backend);
        this.inventoryObjects = new InventoryObjects(backend);
    }

    /**
     * Starts to listen; returns when it does.
     *
     * @throws java.io.UncheckedIOException when the address cannot be bound, or the files of TLS
     *     cannot be used
     */
    public static S3Gateway start(
            GatewayConfig config,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline) {
        return start(config, Credentials.of(config.root()), metadata, writer, reader, inline);
    }

    /** The same with more access keys than the configuration's. */
    public static S3Gateway start(
            GatewayConfig config,
            Credentials credentials,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline) {
        return start(config, credentials, metadata, writer, reader, inline, RequestListener.none());
    }

    /** The same, and a listener is told of every request. */
    public static S3Gateway start(
            GatewayConfig config,
            Credentials credentials,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline,
            RequestListener listener) {
        return start(config, credentials, metadata, writer, reader, inline, listener, null);
    }

    /**
     * The same with IAM's API at the endpoint.
     *
     * @param directory null for no such API
     */
    public static S3Gateway start(
            GatewayConfig config,
            Credentials credentials,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline,
            RequestListener listener,
            @Nullable IamDirectory directory) {
        Backend backend =
                new Backend(
                        metadata,
                        writer,
                        reader,
                        inline,
                        config.inlineSizeBytesMax(),
                        config.regions(),
                        System::currentTimeMillis,
                        UUID::randomUUID,
                        config.ownership(),
                        credentials,
                        config.customerKeysInClear(),
                        config.lifecycleDayMs(),
                        config.notificationTargets(),
                        config.bucketsPerUserMax());
        S3Dispatcher dispatcher =
                new S3Dispatcher(
                        config.addressing(),
                        backend,
                        directory == null
                                ? null
                                : new IamApi(
                                        config.regions(),
                                        credentials,
                                        directory,
                                        config.root().ownerId(),
                                        backend.nowMs()),
                        new KeyLimits(config.requestsPerSecondMax(), config.requestsPerKeyMax()));
        ServerLimits limits =
                new ServerLimits(
                        config.headerBytesMax(),
                        config.connectionsMax(),
                        config.requestsInFlightMax(),
                        config.headerTimeoutMs(),
                        config.idleTimeoutMs(),
                        config.bodyTimeoutMs(),
                        GatewayConfig.BODY_PROGRESS_BYTES_MIN,
                        config.shutdownTimeoutMs());
        return new S3Gateway(
                S3Server.start(
                        config.host(), config.port(), config.tls(), limits, dispatcher, listener),
                backend);
    }

    /** The port that it listens on. */
    public int port() {
        return server.port();
    }

    /** Writes the logs that buckets want. */
    public LogObjects logObjects() {
        return logObjects;
    }

    /** Writes the inventories that buckets want. */
    public InventoryObjects inventoryObjects() {
        return inventoryObjects;
    }

    /** Requests being handled now. */
    public int requestsInFlight() {
        return server.requestsInFlight();
    }

    /** Requests beyond which the answer is SlowDown. */
    public int requestsInFlightMax() {
        return server.requestsInFlightMax();
    }

    /** Open connections, idle ones too. */
    public int connections() {
        return server.connections();
    }

    /** Takes no more requests, lets those in flight end within the limit, and stops. */
    @Override
    public void close() {
        server.close();
    }
}
