package io.cyxcloud.server.roles;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.minio.MinioAdmin;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.backup.checkpoint.IdentityEnd;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.log.AuditLog;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.warmup.KernelWarmup;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.migration.ReadThroughSources;
import io.cyxcloud.jobs.notification.ConfiguredTargets;
import io.cyxcloud.jobs.s3client.http.OwnGateway;
import io.cyxcloud.machine.log.BrokerDiskGate;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.client.IdentityClient;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.config.sections.RegionSection;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.NetSection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.metrics.Metric;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.LogSetup;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.runtime.wiring.PlacedChunkDirectory;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.iam.IamDirectory;
import io.cyxcloud.s3.iam.WebIdentities;
import io.cyxcloud.s3.identity.IdentityFollower;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.logging.AccessLog;
import io.cyxcloud.s3.logging.LogDelivery;
import io.cyxcloud.s3.notification.KafkaChangeFeed;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.proxy.TrustedProxies;
import io.cyxcloud.s3.request.RequestListener;
import io.cyxcloud.server.metrics.GatewayMeters;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.Transport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Starts the S3 gateway. */
final class GatewayRole {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayRole.class);

    /** An invalid bucket name, looked up to check that the metadata service responds. */
    private static final String PROBE_BUCKET = "-";

    private static final Duration OWNERS_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration IDENTITIES_DEADLINE = Duration.ofSeconds(10);

    /** Longer than a failover of the log. */
    private static final Duration LOG_STALL_MAX = Duration.ofSeconds(10);

    private record Listening(S3Gateway gateway, BrokerDiskGate gate) {}

    private GatewayRole() {}

    static void check(CyxConfig config) {
        var _ = ConsoleSection.localGateway(config, config.gateway().port());
        var _ = ingest(config.ingest());
        var _ = gateway(config, RootCredentials.random());
        var _ = webIdentities(config.gateway());
        var _ =
                Setting.parse(
                        "gateway.console", () -> Probes.validConsole(config.gateway().console()));
    }

    static AutoCloseable start(CyxConfig config, ProcessContext context) throws IOException {
        // A process with many roles needs the compilers for its startup, and decides when to warm
        // up.
        boolean warmsUp = !context.hasManyRoles();
        if (warmsUp) {
            KernelWarmup.start();
        }
        CloseableStack parts = new CloseableStack();
        try {
            Listening started =
                    open(
                            config,
                            RootCredentials.read(config.gateway().credentials()),
                            KeySection.openExisting(config.ingest()),
                            context,
                            parts);
            S3Gateway listening = started.gateway();
            if (config.gateway().accessLog()) {
                LogDelivery delivery =
                        parts.add(
                                new LogDelivery(
                                        context.history(),
                                        listening.logObjects(),
                                        config.gateway().bucketLogEvery()));
                parts.add(context.meters())
                        .functionCounter(Metric.S3_LOG_OBJECTS_LOST, delivery::lostCount);
            }
            if (warmsUp) {
                awaitKernels();
            }
            Metadata metadata = context.metadata(config);
            // A check must not pass the gate, which polls the brokers less often without writes.
            ChunkDirectory directory = directory(config, context, () -> {});
            parts.add(
                    context.healthChecks()
                            .register(
                                    RoleKind.GATEWAY.command(),
                                    () ->
                                            writeProblem(directory)
                                                    .or(() -> logProblem(context, started.gate()))
                                                    .or(() -> readinessProblem(metadata))));
            return parts;
        } catch (UncheckedIOException e) {
            // The message identifies the listen address or TLS file at fault.
            parts.close();
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    /**
     * Starts a gateway that serves requests but runs no background deliveries.
     *
     * @param parts collects the resources to close, even if this method fails
     */
    static S3Gateway listen(
            CyxConfig config,
            RootCredentials root,
            KeyRing keys,
            ProcessContext context,
            CloseableStack parts)
            throws IOException {
        return open(config, root, keys, context, parts).gateway();
    }

    private static Listening open(
            CyxConfig config,
            RootCredentials root,
            KeyRing keys,
            ProcessContext context,
            CloseableStack parts)
            throws IOException {
        GatewayConfig gateway = gateway(config, root);
        ShardClient disks = parts.add(NetSection.client(config, context));
        Metadata metadata = context.metadata(config);
        awaitMetadata(metadata, context.startup());
        // The first call reads the log, which no request should wait for.
        var _ = metadata.pinned();
        if (config.net().transport() != Transport.QUIC) { // Idle QUIC connections close in seconds.
            parts.add(NetSection.connectAhead(disks, context));
        }
        BrokerDiskGate gate = parts.add(new BrokerDiskGate(config.kafka()));
        DataPath path =
                dataPath(
                        config,
                        context,
                        parts.add(UnreachableDiskReporter.wrap(disks, context, RoleKind.GATEWAY)),
                        keys,
                        gate,
                        "gateway-" + gateway.port());
        SecretCipher secrets = new SecretCipher(keys);
        UserCredentials credentials = new UserCredentials(gateway.root(), secrets);
        IdentityClient identities =
                parts.add(
                        IdentityClient.connect(
                                ProcessContext.instances(config),
                                TlsSection.files(config.tls()),
                                context.foregroundLog(),
                                IDENTITIES_DEADLINE));
        IdentityFollower follower =
                parts.add(
                        new IdentityFollower(
                                context.kafka(),
                                credentials,
                                () ->
                                        FoldCommits.awaitEvents(
                                                context.kafka(), AggregateKind.IDENTITY),
                                IdentityEnd.of(context)));
        var minio =
                new MinioAdmin(
                        parts.add(AdminCluster.serving(config, context)),
                        follower,
                        gateway.regions());
        GatewayMeters meters =
                new GatewayMeters(
                        parts.add(context.meters()),
                        context.logWrites(),
                        gateway.inlineSizeBytesMax());
        RequestListener listener =
                context.traces()
                        .ofGateway(
                                withRequestIdMdc(listener(config, context, meters, gate, parts)));
        Backpressure backpressure = new Backpressure();
        parts.add(backpressure.follow(context.kafka(), metadata));
        AtomicInteger port = new AtomicInteger(gateway.port());
        S3Gateway listening =
                parts.add(
                        S3Gateway.start(
                                gateway,
                                credentials,
                                metadata,
                                path.writer(),
                                path.reader(),
                                path.inlineBodies(),
                                path.packedBodies(),
                                listener,
                                new IamDirectory(
                                        identities,
                                        secrets,
                                        webIdentities(config.gateway()),
                                        AuditLog.of(context.foregroundLog()),
                                        minio),
                                probes(config, context, metadata),
                                new WriteLimiter(
                                        backpressure::onWrite, gateway.requestsInFlightMax() / 2),
                                parts.add(
                                        new ReadThroughSources(
                                                metadata,
                                                new JobSecrets(keys),
                                                () ->
                                                        OwnGateway.open(
                                                                config,
                                                                root,
                                                                ConsoleSection.localGateway(
                                                                        config, port.get()))))));
        port.set(listening.port());
        listening.listeners().readFrom(() -> new KafkaChangeFeed(context.kafka()));
        GatewayMeters.watch(parts.add(context.meters()), listening);
        GatewayMeters.watch(parts.add(context.meters()), path);
        return new Listening(listening, gate);
    }

    /** Returns a data path that writes under the cluster's limits on disks and on the log. */
    static DataPath dataPath(
            CyxConfig config,
            ProcessContext context,
            ShardTransport transport,
            KeyRing keys,
            BrokerDiskGate gate,
            String name) {
        return new DataPath(
                ingest(config.ingest()),
                directory(config, context, gate::admit),
                transport,
                keys,
                DataPathLog.of(context.foregroundLog()),
                name);
    }

    private static ChunkDirectory directory(
            CyxConfig config, ProcessContext context, Runnable admission) {
        return new PlacedChunkDirectory(
                context.cluster(),
                context.metadata(config),
                config.cluster().disksMin(),
                admission);
    }

    private static Probes probes(CyxConfig config, ProcessContext context, Metadata metadata) {
        HealthChecks health = context.healthChecks();
        HealthChecks.Check served = new HealthChecks.Check(() -> ownerProblem(context));
        HealthChecks.Check readable =
                new HealthChecks.Check(() ->
                        health.problemNow(HealthChecks.NETWORK)
                                .or(() -> readinessProblem(metadata)));
        return new Probes(
                () -> CompletableFuture.completedFuture(health.isAlive()),
                () -> readable.run().thenApply(Optional::isEmpty),
                () ->
                        health.problemNow(HealthChecks.NETWORK)
                                        .or(() -> health.problemNow(HealthChecks.REJOIN))
                                        .or(() -> health.problemNow(HealthChecks.SETUP))
                                        .isPresent()
                                ? CompletableFuture.completedFuture(false)
                                : health.check(RoleKind.GATEWAY.command())
                                        .thenCombine(
                                                served.run(),
                                                (own, other) -> own.isEmpty() && other.isEmpty()),
                config.gateway().console());
    }

    /** Finds a partition that is being rebuilt or has no owner, but not one that is only busy. */
    private static Optional<String> ownerProblem(ProcessContext context) {
        try {
            context.awaitMetadataOwners(OWNERS_TIMEOUT);
            return Optional.empty();
        } catch (MetadataUnavailableException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Adds the request id to the MDC of the request's thread when logs are JSON. */
    private static RequestListener withRequestIdMdc(RequestListener next) {
        if (!LogSetup.isJson()) {
            return next;
        }
        return new RequestListener() {
            @Override
            public void onStarted(String requestId) {
                MDC.put("request", requestId);
                next.onStarted(requestId);
            }

            @Override
            public void onCompleted(AccessRecord request) {
                next.onCompleted(request);
                MDC.remove("request");
            }
        };
    }

    /** Returns a listener that records metrics and, if enabled, the access log. */
    private static RequestListener listener(
            CyxConfig config,
            ProcessContext context,
            GatewayMeters meters,
            BrokerDiskGate gate,
            CloseableStack parts) {
        RequestListener counters =
                request -> {
                    meters.onCompleted(request);
                    context.traffic().add(request);
                };
        if (!config.gateway().accessLog()) {
            return counters;
        }
        AccessLog accessLog =
                parts.add(
                        AccessLog.of(
                                parts.add(
                                        new EventLog(
                                                context.kafka(),
                                                "cyxcloud-access",
                                                AccessLog.LIMITS))));
        GatewayMeters.watch(parts.add(context.meters()), accessLog);
        context.traffic().watchAccessLog(accessLog::lostCount);
        return request -> {
            counters.onCompleted(request);
            if (gate.isFull()) {
                accessLog.drop(); // reads must not use up the space that deletes need
            } else {
                accessLog.onCompleted(request);
            }
        };
    }

    /** Returns why the data of a default PUT could not be stored now. */
    private static Optional<String> writeProblem(ChunkDirectory directory) {
        try {
            directory.requireWritable(StorageClass.STANDARD);
            return Optional.empty();
        } catch (IngestException e) {
            return Optional.of("cannot store objects: " + e.getMessage());
        }
    }

    /**
     * The cluster map cannot show that the log accepts no writes, because it changes through the
     * log. The heartbeats of this process's disks reveal it, also on an idle cluster.
     */
    private static Optional<String> logProblem(ProcessContext context, BrokerDiskGate gate) {
        if (gate.isFull()) {
            return gate.alert().map(Alert::message);
        }
        return context.logStall().compareTo(LOG_STALL_MAX) > 0
                ? Optional.of("the log does not accept writes")
                : Optional.empty();
    }

    /** Checks the metadata service, without which almost every request fails with 503. */
    static Optional<String> readinessProblem(Metadata metadata) {
        try {
            var _ = metadata.bucket(PROBE_BUCKET);
            return Optional.empty();
        } catch (MetadataUnavailableException e) {
            return Optional.of("metadata service is unavailable: " + e.getMessage());
        }
    }

    /**
     * Waits for the metadata service, so that the gateway can serve requests as soon as it listens.
     */
    private static void awaitMetadata(Metadata metadata, StartupWatch startup)
            throws InterruptedIOException {
        try {
            startup.await(() -> {
                Optional<String> readinessProblem = readinessProblem(metadata);
                readinessProblem.ifPresent(why -> LOG.info("waiting: {}", why));
                return readinessProblem.map(
                        _ -> "metadata service is unavailable (metadata.query)");
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for metadata");
        }
    }

    /** Delays readiness, but not listening, until the first large request can run at full speed. */
    private static void awaitKernels() throws InterruptedIOException {
        try {
            KernelWarmup.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while warming up");
        }
    }

    private static GatewayConfig gateway(CyxConfig config, RootCredentials root) {
        GatewayConfig defaults =
                GatewayConfig.of(
                        config.gateway().host(),
                        config.gateway().port(),
                        Credential.root(
                                root.accessKey(), root.secret(), RootCredentials.OWNER_ID, "root"));
        ResourceBudget budget = ResourceBudget.ofProcess();
        return new GatewayConfig(
                defaults.host(),
                defaults.port(),
                regions(config),
                classes(config),
                config.gateway().signatureV2(),
                new Addressing(config.gateway().domains(), config.gateway().websiteDomains()),
                defaults.root(),
                ownership(config.gateway().ownership()),
                config.gateway().ignorePublicAcls(),
                config.ingest().inlineSizeMax().toInt(),
                defaults.headerBytesMax(),
                budget.gatewayEventLoops(),
                budget.scale() * defaults.connectionsMax(),
                budget.scale() * defaults.requestsInFlightMax(),
                config.gateway().requestsPerSecondMax(),
                config.gateway().requestsPerKeyMax(),
                defaults.headerTimeoutMs(),
                defaults.idleTimeoutMs(),
                defaults.bodyTimeoutMs(),
                defaults.queueTimeoutMs(),
                defaults.pauseTimeoutMs(),
                (int) Math.min(config.gateway().keepAliveAfter().toMillis(), Integer.MAX_VALUE),
                defaults.shutdownTimeoutMs(),
                tls(config.gateway()),
                proxies(config.gateway()),
                config.gateway().customerKeysInClear(),
                config.metadata().lifecycleDay().toMillis(),
                ConfiguredTargets.of(config).keySet(),
                config.gateway().bucketsPerUserMax());
    }

    static Regions regions(CyxConfig config) {
        return Setting.parse(
                "gateway.region or cluster.regions",
                () ->
                        new Regions(
                                config.gateway().region(),
                                RegionSection.datacenters(config.cluster()),
                                config.gateway().strictRegion()));
    }

    static TrustedProxies proxies(CyxConfig.Gateway config) {
        try {
            return TrustedProxies.parse(config.trustedProxies(), config.proxyHeaders());
        } catch (IllegalArgumentException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e); // It names the key.
        }
    }

    static StorageClasses classes(CyxConfig config) {
        return Setting.parse(
                "gateway.storageClasses",
                () -> StorageClasses.of(config.gateway().storageClasses()));
    }

    private static WebIdentities webIdentities(CyxConfig.Gateway config) {
        Map<String, List<String>> audiences = new TreeMap<>();
        config.tokenIssuers()
                .forEach((url, text) -> audiences.put(url, List.of(text.strip().split("\\s+"))));
        return Setting.parse("gateway.tokenIssuers", () -> new WebIdentities(audiences));
    }

    static GatewayConfig.@Nullable Tls tls(CyxConfig.Gateway config) {
        if (config.tlsCertificate().isEmpty() && config.tlsKey().isEmpty()) {
            return null;
        }
        if (config.tlsCertificate().isEmpty() || config.tlsKey().isEmpty()) {
            throw new OperatorException(
                    "set both gateway.tlsCertificate and gateway.tlsKey for TLS, or neither for"
                            + " plain HTTP");
        }
        return new GatewayConfig.Tls(Path.of(config.tlsCertificate()), Path.of(config.tlsKey()));
    }

    private static Ownership ownership(String name) {
        Ownership ownership = Ownership.of(name);
        if (ownership == null) {
            throw new OperatorException(
                    "gateway.ownership %s: expected BucketOwnerEnforced, BucketOwnerPreferred or"
                                    .formatted(name)
                            + " ObjectWriter");
        }
        return ownership;
    }

    private static ChunkSizing chunkSizing(CyxConfig.Ingest config) {
        return config.chunkSize().bytes() > 0
                ? Setting.parse(
                        "ingest.chunkSize", () -> new ChunkSizing.Fixed(config.chunkSize().toInt()))
                : ChunkSizing.Adaptive.DEFAULT;
    }

    static IngestConfig ingest(CyxConfig.Ingest config) {
        IngestConfig defaults = IngestConfig.DEFAULT;
        // The other keys of the section have bounds, or a message of their own.
        return Setting.parse(
                "ingest.bytesInFlightMax",
                () ->
                        new IngestConfig(
                                chunkSizing(config),
                                config.inlineSizeMax().toInt(),
                                ResourceBudget.ofProcess().bytesInFlightMax(config),
                                config.stripesInFlightMax(),
                                ResourceBudget.ofProcess().cores(),
                                defaults.admissionTimeoutMs(),
                                defaults.hedgeDelayMinMs(),
                                defaults.hedgeDelayMaxMs(),
                                config.lease().toMillis(),
                                defaults.stallGraceMs()));
    }
}
