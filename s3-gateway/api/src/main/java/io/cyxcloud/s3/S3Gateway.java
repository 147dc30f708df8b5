package io.cyxcloud.s3;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.pack.PackedBodies;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.InlineLimit;
import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.http.S3Server;
import io.cyxcloud.s3.iam.IamApi;
import io.cyxcloud.s3.iam.IamDirectory;
import io.cyxcloud.s3.logging.AccessLogObjectWriter;
import io.cyxcloud.s3.notification.Listeners;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.RequestListener;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A running S3 endpoint. Thread-safe. Does not own the metadata client or the data path. */
public final class S3Gateway implements AutoCloseable {
    private final S3Server server;
    private final Listeners listeners;
    private final AccessLogObjectWriter logObjects;

    private S3Gateway(S3Server server, Backend backend, Listeners listeners) {
        this.listeners = listeners;
        this.server = server;
        this.logObjects = new AccessLogObjectWriter(backend);
    }

    /**
     * Starts a gateway and returns once it is listening.
     *
     * @param packs null to store small bodies as streams
     * @param directory null to disable the IAM API
     * @throws java.io.UncheckedIOException if the address cannot be bound or the TLS files are
     *     unusable
     */
    public static S3Gateway start(
            GatewayConfig config,
            Credentials credentials,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline,
            @Nullable PackedBodies packs,
            RequestListener listener,
            @Nullable IamDirectory directory,
            Probes probes,
            WriteLimiter writes,
            ReadThrough readThrough) {
        Backend backend =
                new Backend(
                        metadata,
                        writer,
                        reader,
                        inline,
                        packs,
                        InlineLimit.of(config.inlineSizeBytesMax(), metadata),
                        config.regions(),
                        config.classes(),
                        System::currentTimeMillis,
                        UUID::randomUUID,
                        config.ownership(),
                        config.ignorePublicAcls(),
                        credentials,
                        config.customerKeysInClear(),
                        config.lifecycleDayMs(),
                        config.notificationTargets(),
                        config.bucketsPerUserMax(),
                        readThrough);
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
                        new AccessKeyLimiter(
                                config.requestsPerSecondMax(), config.requestsPerKeyMax()),
                        writes,
                        config.signatureV2());
        return new S3Gateway(
                S3Server.start(config, dispatcher, probes, listener),
                backend,
                dispatcher.listeners());
    }

    /** Returns the bound port. */
    public int port() {
        return server.port();
    }

    /** Returns the clients that listen for notifications. */
    public Listeners listeners() {
        return listeners;
    }

    /** Returns the writer of server access log objects. */
    public AccessLogObjectWriter logObjects() {
        return logObjects;
    }

    /** Returns the number of requests being handled. */
    public int requestsInFlight() {
        return server.requestsInFlight();
    }

    /** Returns the number of requests that wait for admission. */
    public int requestsQueued() {
        return server.requestsQueued();
    }

    /** Returns the number of concurrent requests above which the gateway queues further ones. */
    public int requestsInFlightMax() {
        return server.requestsInFlightMax();
    }

    /** Returns the number of open connections, including idle ones. */
    public int connections() {
        return server.connections();
    }

    /**
     * Stops accepting requests, waits up to the shutdown timeout for those in flight, and stops.
     */
    @Override
    public void close() {

        server.close();
    }
}
