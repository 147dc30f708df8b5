package io.cyxcloud.runtime.context;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.LocalInstance;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.placement.client.PurgeClient;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.placement.client.StateDigests;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.LocalFirstRoute;
import io.cyxcloud.placement.query.LocalBrokers;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.config.sections.SchemaSection;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.ProcessMonitor;
import io.cyxcloud.runtime.metrics.TrafficWindow;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.runtime.trace.Traces;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.kafka.EventLogHeartbeats;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.NetThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resources that the roles of one process share: event log clients, the cluster map and event
 * loops. Each is opened on first use and closed after the roles. Thread-safe.
 */
public final class ProcessContext implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessContext.class);
    private static final Duration METADATA_DEADLINE = Duration.ofSeconds(10);

    private final CyxConfig config;
    private final KafkaAccess kafka;
    private final boolean manyRoles;
    private final Consumer<String> onRoleFailure;
    private final ProcessMonitor monitor;
    private final StartupWatch startup;
    private final CloseableStack opened = new CloseableStack();
    private final LocalDisks localDisks = new LocalDisks();
    private final LatencyWindow logWrites = new LatencyWindow();
    private final TrafficWindow traffic = new TrafficWindow();
    private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
    private final Object integrityLock = new Object();
    private volatile @Nullable IntegrityView integrity; // guarded by integrityLock
    private @Nullable EventLog foregroundLog;
    private volatile @Nullable EventLog backgroundLog;
    private @Nullable ClusterView cluster;
    private @Nullable EventLogHeartbeats heartbeats;
    private @Nullable NetThreads netThreads;
    private @Nullable Traces traces;
    private @Nullable KeyRing keys;
    private @Nullable LocalFirstRoute route;
    private @Nullable Metadata metadata;
    private @Nullable LogHistory history;
    private volatile Supplier<Optional<String>> staleCopy = Optional::empty;
    private volatile LocalBrokers localBrokers = LocalBrokers.NONE;

    /**
     * Waits until a broker is reachable and the topics exist.
     *
     * @param manyRoles whether this process runs a whole cluster, in which case each role uses
     *     fewer resources
     * @param onRoleFailure receives the reason when a role stops unexpectedly, on any thread
     */
    public static ProcessContext connect(
            CyxConfig config, boolean manyRoles, Consumer<String> onRoleFailure)
            throws InterruptedException {
        return connect(
                config,
                BrokerLink.access(config.kafka()),
                manyRoles,
                onRoleFailure,
                ProcessMonitor.withoutServer(),
                new StartupWatch(config.kafka().waitMax(), LOG::info));
    }

    /**
     * Connects in a process that exports metrics and health checks.
     *
     * @param kafka for all clients of the roles; its brokers may change while they run
     * @param monitor not closed with the context
     * @param startup waits for the roles' startup steps and reports their progress
     */
    public static ProcessContext connect(
            CyxConfig config,
            KafkaAccess kafka,
            boolean manyRoles,
            Consumer<String> onRoleFailure,
            ProcessMonitor monitor,
            StartupWatch startup)
            throws InterruptedException {
        try (BrokerLink broker = new BrokerLink(config.kafka(), startup)) {
            broker.awaitBroker();
            broker.awaitTopics();
        }
        SchemaSection.installAndPublish(config, kafka);
        return new ProcessContext(config, kafka, manyRoles, onRoleFailure, monitor, startup);
    }

    private ProcessContext(
            CyxConfig config,
            KafkaAccess kafka,
            boolean manyRoles,
            Consumer<String> onRoleFailure,
            ProcessMonitor monitor,
            StartupWatch startup) {
        this.startup = startup;
        this.config = config;
        this.kafka = kafka;
        this.manyRoles = manyRoles;
        this.onRoleFailure = onRoleFailure;
        this.monitor = monitor;
    }

    public KafkaAccess kafka() {
        return kafka;
    }

    /** Returns {@link #kafka} with the archive, for readers of history. Folds must not use it. */
    public synchronized KafkaAccess history() {
        if (history == null) {
            history = opened.add(new LogHistory(config, kafka));
        }
        return history.kafka();
    }

    /** Returns the process's only instance of a type. {@code create} must not block. */
    public <T extends AutoCloseable> T shared(Class<T> type, Supplier<T> create) {
        return type.cast(shared.computeIfAbsent(type, _ -> opened.add(create.get())));
    }

    public StartupWatch startup() {
        return startup;
    }

    public boolean hasManyRoles() {
        return manyRoles;
    }

    /** Creates a group for one role's meters. The role must close the group. */
    public MeterGroup meters() {
        return monitor.meters().group();
    }

    /** Returns the exporter for traced requests. */
    public synchronized Traces traces() {
        if (traces == null) {
            traces = opened.add(Traces.open(config.traces()));
        }
        return traces;
    }

    /** Returns the registry of readiness checks. */
    public HealthChecks healthChecks() {
        return monitor.healthChecks();
    }

    /** Returns the log client for appends that a caller waits for. */
    public synchronized EventLog foregroundLog() {
        if (foregroundLog == null) {
            foregroundLog =
                    opened.add(new EventLog(kafka, "cyxcloud", EventLog.Limits.LOW_LATENCY));
        }
        return foregroundLog;
    }

    /** Returns the log client for events that no caller waits for. */
    public synchronized EventLog backgroundLog() {
        if (backgroundLog == null) {
            backgroundLog =
                    opened.add(new EventLog(kafka, "cyxcloud-facts", EventLog.Limits.BACKGROUND));
        }
        return backgroundLog;
    }

    /** Returns the live view of the cluster map. */
    public synchronized ClusterView cluster() {
        if (cluster == null) {
            cluster = opened.add(new ClusterView(kafka));
        }
        return cluster;
    }

    /** Returns the {@link EventLog#stall} of the background log; zero if no role uses it. */
    public Duration logStall() {
        EventLog log = backgroundLog;
        return log == null ? Duration.ZERO : log.stall();
    }

    /** Returns the publisher of disk heartbeats. */
    public synchronized EventLogHeartbeats heartbeats() {
        if (heartbeats == null) {
            heartbeats = opened.add(new EventLogHeartbeats(kafka));
        }
        return heartbeats;
    }

    /** Reports that a role has stopped unexpectedly. */
    public void roleFailed(String reason) {
        healthChecks().fail(reason);
        onRoleFailure.accept(reason);
    }

    /** Declares the brokers of this process. Call it before the roles start. */
    public void useLocalBrokers(LocalBrokers brokers) {
        localBrokers = brokers;
    }

    public LocalBrokers localBrokers() {
        return localBrokers;
    }

    /** Returns the latencies of the S3 writes that go only to the log, which no disk can report. */
    public LatencyWindow logWrites() {
        return logWrites;
    }

    /** Returns the requests of this process's gateway since its last role report. */
    public TrafficWindow traffic() {
        return traffic;
    }

    /** Returns the disks that run in this process. */
    public LocalDisks localDisks() {
        return localDisks;
    }

    public synchronized NetThreads netThreads() {
        if (netThreads == null) {
            netThreads =
                    opened.add(
                            new NetThreads(
                                    ResourceBudget.ofProcess().shardEventLoops(), "shard-net"));
        }
        return netThreads;
    }

    /**
     * Returns the metadata client of this process. It calls a local placement role directly, and
     * stays usable while that role starts, stops or restarts.
     */
    public synchronized Metadata metadata(CyxConfig callerConfig) {
        if (metadata == null) {
            metadata =
                    opened.add(
                            new RoutedMetadata(
                                    route(callerConfig), commandLog(), METADATA_DEADLINE));
        }
        return metadata;
    }

    /**
     * Waits until every metadata partition in use is served, even if it is behind.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException after the timeout
     */
    public void awaitMetadataOwners(Duration timeout) {
        // Not closed, because that would close the shared route.
        int count = metadata(config).objectPartitions();
        var _ = new StateCounts(route(config), timeout).alerts(count, count);
    }

    /** Waits, and fails, as {@link StateCounts#awaitCaughtUp} does. */
    public void awaitMetadataCaughtUp(Duration timeout) {
        new StateCounts(route(config), timeout).awaitCaughtUp();
    }

    /** Returns the chunk counts of all partitions. Fails as a call of {@link Metadata} does. */
    public List<ChunkCountsResponse> chunkCounts() {
        Metadata client = metadata(config);
        return IntStream.range(0, client.chunkPartitions()).mapToObj(client::chunkCounts).toList();
    }

    /**
     * Declares that a placement role will run here, so that earlier queries wait for it.
     *
     * @param staleCopy provides {@link #staleCopy()}
     */
    public void expectLocalMetadata(Supplier<Optional<String>> staleCopy) {
        this.staleCopy = staleCopy;
        route(config).expectLocal();
    }

    /** Describes a local disk that may have metadata which a purge cannot reach. Blocking. */
    public Optional<String> staleCopy() {
        return staleCopy.get();
    }

    /** Makes {@link #metadata} use this process's placement role, until the result is closed. */
    public AutoCloseable attachMetadata(LocalInstance instance) {
        return route(config).attach(instance);
    }

    private synchronized LocalFirstRoute route(CyxConfig callerConfig) {
        if (route == null) {

            TlsFiles tls = TlsSection.files((manyRoles ? config : callerConfig).tls());
            route = new LocalFirstRoute(instances(config), seeds -> new HttpRoute(seeds, tls));
        }
        return route;
    }

    public CommandLog commandLog() {
        return CommandLog.of(foregroundLog(), this::recoveredMs);
    }

    /** Returns the time of the latest recovery. The first call blocks to read it from the log. */
    public long recoveredMs() {
        return integrity().recoveredMs();
    }

    /** Returns the state of the log. Blocks like {@link #recoveredMs}. */
    public IntegrityState integrity() {
        IntegrityView view = integrity;
        return (view == null ? openIntegrity() : view).state();
    }

    private IntegrityView openIntegrity() {
        synchronized (integrityLock) {
            if (integrity == null) {
                integrity = opened.add(new IntegrityView(kafka, _ -> {}));
            }
            return integrity;
        }
    }

    /** Returns the cluster's keys. The key file is opened on first use and never created. */
    public synchronized KeyRing keys(CyxConfig callerConfig) {
        if (keys == null) {
            keys = KeySection.openOnFirstUse(callerConfig.ingest());
        }
        return keys;
    }

    /** Creates a shard client on this process's event loops. The caller must close it. */
    public ShardClient shardClient(CyxConfig callerConfig) throws IOException {
        return NetSection.client(callerConfig, this);
    }

    /** Connects a client for state digests, using the configured certificate. */
    public static StateDigests stateDigests(CyxConfig config, Duration deadline) {
        return StateDigests.connect(instances(config), TlsSection.files(config.tls()), deadline);
    }

    /** Connects a client for state counts, using the configured certificate. */
    public static StateCounts stateCounts(CyxConfig config, Duration deadline) {
        return StateCounts.connect(instances(config), TlsSection.files(config.tls()), deadline);
    }

    /** Connects a client for pending purges, using the configured certificate. */
    public static PurgeClient purges(CyxConfig config, Duration deadline) {
        return PurgeClient.connect(instances(config), TlsSection.files(config.tls()), deadline);
    }

    /** Returns the query endpoints of the metadata instances. */
    public static List<QueryEndpoint> instances(CyxConfig config) {
        return Arrays.stream(config.metadata().query().split(","))
                .map(String::strip)
                .map(QueryEndpoint::parse)
                .toList();
    }

    @Override
    public void close() {
        opened.close();
    }
}
