package io.cyxcloud.cli.dev;

import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.ingest.warmup.KernelWarmup;
import io.cyxcloud.placement.projection.LocalPostgres;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.clusterfiles.OfflineDisks;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.SchemaSection;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.run.LocalRoles;
import io.cyxcloud.server.machine.run.Readiness;
import io.cyxcloud.server.machine.run.RoleSpec;
import io.cyxcloud.server.pki.CertificateAuthority;
import io.cyxcloud.server.pki.RootCredentials;
import io.cyxcloud.server.pki.SecretsDirectory;
import io.cyxcloud.server.process.ChildProcess;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.server.process.OrphanProcesses;
import io.cyxcloud.server.process.StartupWatch;
import io.cyxcloud.server.process.Supervisor;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.tools.reconcile.LogReconciliation;
import io.cyxcloud.tools.restore.NodeBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete cluster on this machine. The broker runs in a child process. The other roles run in
 * this process or, with {@code dev.processes}, in one process each. Thread-safe.
 */
public final class DevCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DevCluster.class);

    private static final int STARTING_MAX = 4;

    private final DevDirectory directory;
    private final DevPorts ports;
    private final DevPlan plan;
    private final CyxConfig config;
    private final boolean fresh;
    private final RootCredentials credentials;
    private final Supervisor children;
    private final LocalRoles local;
    private final StartupWatch startup;
    private final Consumer<String> report;
    private final Map<String, RoleSpec> specs = new LinkedHashMap<>();
    private @Nullable LocalPostgres database;
    private volatile boolean brokersStarted;

    /**
     * Locks the data directory, assigns ports and creates the persistent files, without starting
     * any role.
     *
     * @param report receives messages for the user, one line at a time, from any thread
     */
    public static DevCluster prepare(ConfigLoader base, Consumer<String> report)
            throws IOException, InterruptedException {
        CyxConfig config = base.load();
        DevDirectory directory = DevDirectory.open(config.dev().dataDir());
        try {
            return new DevCluster(base, config, directory, report);
        } catch (IOException | InterruptedException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    private DevCluster(
            ConfigLoader base, CyxConfig config, DevDirectory directory, Consumer<String> report)
            throws IOException, InterruptedException {
        this.directory = directory;
        directory.requireTopicPrefix(config.kafka().topicPrefix());
        OrphanProcesses.await(directory.pids());
        this.ports = DevPorts.assign(config, directory.root(), DevPorts.Counts.of(config.dev()));
        ports.requireFree();
        ports.write(directory.root());
        SecretsDirectory secrets = directory.secrets();
        this.fresh = !Files.exists(secrets.credentials());
        CertificateAuthority authority = secrets.createMissing(RootCredentials::random);
        this.credentials = RootCredentials.read(secrets.credentials());
        var _ = authority.issueIfAbsent(DevDirectory.OPERATOR, List.of());
        this.plan = new DevPlan(base, directory, ports, authority);
        this.config = plan.shared();
        if (!Files.exists(directory.nodes())) { // Later, a missing key file is a lost one.
            secrets.createKeyFile(config.ingest().keyPassphrase());
        }
        this.report = report;
        this.startup = new StartupWatch(this.config.kafka().waitMax(), report);
        this.local = new LocalRoles("dev", this.config, startup, LOG::error);
        this.children = new Supervisor(this.config.dev().restart(), report);
        plan.roles().forEach(spec -> specs.put(spec.name(), spec));
    }

    private boolean hasOwnDatabase() {
        return config.dev().projection() && config.projection().jdbcUrl().isEmpty();
    }

    /** Returns instructions for connecting to the projection's tables. */
    public String tables() {
        return hasOwnDatabase()
                ? DevDatabase.psql(ports.database())
                : "in the database of projection.jdbcUrl";
    }

    /** Returns the parent of the nodes' data directories. */
    public Path nodesDirectory() {
        return directory.nodes();
    }

    /** Deletes the state stores, which a restored log makes invalid. No role may have started. */
    public void discardState() throws IOException {
        if (Files.exists(directory.state())) {
            DirectoryTree.delete(directory.state());
        }
    }

    /** Starts all roles and returns once objects can be written. */
    public void start() throws Exception {
        if (specs.values().stream()
                .anyMatch(spec -> spec.kind() == RoleKind.GATEWAY && !isChild(spec))) {
            KernelWarmup.start(); // the compilers are idle while the broker starts
        }
        local.expect(
                specs.values().stream()
                        .filter(spec -> !isChild(spec))
                        .map(RoleSpec::name)
                        .toList());
        if (!brokersStarted) {
            startBrokers();
        }
        try (BrokerLink broker = new BrokerLink(config.kafka(), startup)) {
            if (broker.partitionCounts().getOrDefault(Topics.CLUSTER_MAP, 0) == 0) {
                requireNoBackup();
            }
            broker.createTopics();
        }
        try (LogReconciliation reconciliation = new LogReconciliation(config.kafka(), report);
                NodeBackup backup = NodeBackup.ofDisks(config, List.of(nodesDirectory()), report)) {
            if (reconciliation.state().reconciling()) {
                // The CLI cannot finish the reconciliation while the cluster is down.
                reconciliation.run(backup);
            }
        }
        // Start metadata first, so that nodes start while it waits for its partitions.
        try (var _ = SchemaSection.startPublishingToLog(config.kafka())) {
            startAll(
                    Stream.concat(names(RoleKind.PLACEMENT).stream(), nodeNames().stream())
                            .toList());
        }
        start(RoleKind.REPAIR.command());
        for (String gateway : names(RoleKind.GATEWAY)) {
            start(gateway);
        }
        for (String console : names(RoleKind.CONSOLE)) {
            start(console);
        }
        if (hasOwnDatabase()) {
            database = DevDatabase.start(directory.database(), ports.database(), startup);
        }
        for (String projection : names(RoleKind.PROJECTION)) {
            start(projection);
        }
        for (String notifications : names(RoleKind.NOTIFICATIONS)) {
            start(notifications);
        }
        awaitChildren(names(RoleKind.GATEWAY));
        Readiness.await(config, ports.nodes().size(), startup);
    }

    /** An empty log would treat all shards as garbage. */
    private void requireNoBackup() throws IOException {
        if (!Files.isDirectory(nodesDirectory())
                || OfflineDisks.findDisks(nodesDirectory(), report).isEmpty()) {
            return;
        }
        try (NodeBackup backup = NodeBackup.ofDisks(config, List.of(nodesDirectory()), report)) {
            if (backup.exists()) {
                throw new OperatorException(
                        ("the brokers have no log, but the nodes hold the backup of one. Run"
                                        + " 'cyxcloud log recover --data %s', or delete %s to discard"
                                        + " all objects")
                                .formatted(directory.root(), nodesDirectory()));
            }
        }
    }

    /** Starts only the brokers and creates no topics, so that a log can be restored into them. */
    public void startBrokers() throws Exception {
        for (String broker : names(RoleKind.BROKER)) {
            start(broker);
        }
        awaitChildren(names(RoleKind.BROKER));
        try (BrokerLink broker = new BrokerLink(config.kafka(), startup)) {
            broker.awaitBrokers(names(RoleKind.BROKER).size());
        }
        brokersStarted = true;
    }

    /** Returns whether this is the first start in the data directory. */
    public boolean isFresh() {
        return fresh;
    }

    public DevPorts ports() {
        return ports;
    }

    public RootCredentials credentials() {
        return credentials;
    }

    public Path credentialsFile() {
        return directory.secrets().credentials();
    }

    /** Returns the node ids, ordered by datacenter. */
    public List<String> nodeNames() {
        return names(RoleKind.NODE);
    }

    /** Returns the names of the roles of one kind, such as broker and broker-2. */
    public List<String> names(RoleKind kind) {
        return specs.values().stream()
                .filter(spec -> spec.kind() == kind)
                .map(RoleSpec::name)
                .toList();
    }

    /** Returns the pid of a role that runs in a child process. */
    public long pid(String role) {
        return children.pid(role);
    }

    /** Returns a node's data directory. */
    public Path nodeDirectory(String name) {
        return directory.node(name);
    }

    /** Returns the configuration for tools, which has the operator's certificate. */
    public ConfigLoader operatorConfig() {
        return plan.operator();
    }

    /** Returns a copy of a role's configuration. */
    public ConfigLoader configuration(String role) {
        return spec(role).config().copy();
    }

    /** Starts a stopped role, given a name such as {@code broker}, {@code gateway} or a node id. */
    public void start(String role) throws Exception {
        RoleSpec spec = spec(role);
        LOG.info("starting {}", role);
        if (isChild(spec)) {
            startChild(spec);
        } else {
            local.start(spec);
        }
    }

    /**
     * Stops a role until it is started again. An in-process role shuts down cleanly; a child
     * process gets {@code kill -9}.
     */
    public void stop(String role) throws Exception {
        if (isChild(spec(role))) {
            children.kill(role);
        } else {
            local.stop(spec(role));
        }
    }

    @Override
    public void close() throws IOException {
        // closed in reverse order, each even if an earlier one fails
        try (directory;
                LocalPostgres _ = database;
                children) {
            local.close();
        }
    }

    private void startChild(RoleSpec spec) throws IOException {
        String role = spec.name();
        ConfigLoader ownMetrics =
                spec.config()
                        .copy()
                        .set("metrics.port", "0", "dev")
                        .set("metrics.targetFile", directory.metricsTarget(role).toString(), "dev");
        Path file = directory.roleConfig(role);
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(file, ownMetrics.toYaml());
        List<String> javaFlags = new ArrayList<>(spec.kind().javaFlags());
        javaFlags.addAll(config.dev().javaFlags());
        children.start(
                new ChildProcess.Spec(
                        role,
                        javaFlags,
                        List.of(spec.kind().command(), "--config", file.toString()),
                        directory.log(role),
                        directory.pidFile(role)),
                spec.kind().stage());
    }

    private boolean isChild(RoleSpec spec) {
        return switch (spec.kind()) {
            case BROKER, RELAY -> true;
            case PLACEMENT -> config.dev().processes() || ports.placements().size() > 1;
            case GATEWAY -> config.dev().processes() || ports.gateways().size() > 1;
            case NODE, REPAIR, CONSOLE, PROJECTION, NOTIFICATIONS -> config.dev().processes();
        };
    }

    private RoleSpec spec(String role) {
        RoleSpec spec = specs.get(role);
        if (spec == null) {
            throw new IllegalArgumentException("there is no role " + role);
        }
        return spec;
    }

    /**
     * Starts a few roles at a time, because eighteen JVMs that start together compete for JIT
     * compilation.
     */
    private void startAll(List<String> names) throws Exception {
        // Metadata may wait for a checkpoint from the nodes, so it must not occupy every thread.
        int threads = Math.max(STARTING_MAX, names(RoleKind.PLACEMENT).size() + 1);
        try (ExecutorService starters = Executors.newFixedThreadPool(threads)) {
            CompletionService<String> starting = new ExecutorCompletionService<>(starters);
            for (String name : names) {
                var _ =
                        starting.submit(() -> {
                            startAndAwait(name);
                            return name;
                        });
            }
            try {
                for (int i = 0; i < names.size(); i++) {
                    starting.take().get();
                }
            } finally {
                starters.shutdownNow(); // after a failure or a signal, abandon the other starts
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private void startAndAwait(String role) throws Exception {
        start(role);
        try {
            awaitChildren(List.of(role));
        } catch (OperatorException e) {
            if (spec(role).kind() != RoleKind.NODE) {
                throw e;
            }
            // The other nodes may still form a quorum.
            report.accept(String.valueOf(e.getMessage()));
        }
    }

    /** Waits until those of the roles that run in child processes have started. */
    private void awaitChildren(List<String> roles) throws InterruptedException {
        List<String> own = roles.stream().filter(role -> isChild(spec(role))).toList();
        startup.await(() -> children.startupProgress(own));
    }
}
