package io.cyxcloud.testkit.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.log.LoggedSchemas;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.roles.LogGuard;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.server.roles.RoleReporter;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of separately run roles, for tests that need several datacenters, an external Kafka, or
 * a role that stops alone. Roles are named broker, broker-2, dc1-n1 and so on. The two workers
 * start only on request, and nothing is packed without one. The roles' secrets, settings and output
 * are in a sibling of the data directory. Different roles may be stopped concurrently.
 */
public final class SeparateRoles extends TestCluster {
    private static final int PORT_COUNT = 64;

    /**
     * The number of roles of each kind.
     *
     * @param brokers 0 for the Kafka that the settings name
     * @param processes whether every role has a process; otherwise only brokers do, which is much
     *     cheaper
     */
    public record Layout(
            int brokers,
            int placements,
            int gateways,
            int disks,
            int datacenters,
            boolean processes) {
        public static final Layout FOUR_DATACENTERS = ofRunning(14, 4);

        public static Layout ofRunning(int disks, int datacenters) {
            return new Layout(1, 1, 1, disks, datacenters, false);
        }
    }

    private record Role(RoleKind kind, int port, ConfigLoader config) {
        ConfigLoader with(String... settings) {
            return config.copy().flags(List.of(settings));
        }
    }

    private final Layout layout;
    private final Path files;
    private final ConfigLoader shared;
    private final CertificateAuthority authority;
    private final int firstPort;
    private final Map<String, Role> roles = new LinkedHashMap<>();
    private final Map<String, AutoCloseable> running = new ConcurrentHashMap<>();
    private @Nullable ProcessContext context;

    private SeparateRoles(Path directory, Layout layout, String... settings) throws IOException {
        super(Files.createDirectories(directory));
        this.layout = layout;
        this.files = Files.createDirectories(Path.of(directory + "-roles"));
        this.authority = secrets().createMissing(RootCredentials::random);
        Path portFile = files.resolve("first-port");
        if (!Files.exists(portFile)) {
            secrets().createKeyFile(Path.of(""));
            Files.writeString(portFile, String.valueOf(TestPorts.next(PORT_COUNT)));
        }
        this.firstPort = Integer.parseInt(Files.readString(portFile));
        // The brokers have the first ports, and the metadata instances the next.
        this.shared =
                settings(settings)
                        .setIfAbsent(
                                "kafka.bootstrapServers",
                                join(layout.brokers(), i -> "127.0.0.1:" + port(i)))
                        .setIfAbsent("kafka.replicationFactor", String.valueOf(layout.brokers()))
                        .setIfAbsent("metadata.sessionTimeout", "4s")
                        .flags(
                                List.of(
                                        "metadata.query="
                                                + join(
                                                        layout.placements(),
                                                        i ->
                                                                "127.0.0.1:"
                                                                        + port(
                                                                                layout.brokers()
                                                                                        + i)),
                                        "metadata.standbys=" + Math.min(1, layout.placements() - 1),
                                        "cluster.disksMin=" + layout.disks(),
                                        "gateway.credentials=" + secrets().credentials(),
                                        "ingest.keyFile=" + secrets().keyFile()));
        plan();
        Files.writeString(
                files.resolve("operator.yaml"), configuration(PeerRole.OPERATOR).toYaml());
    }

    /** Starts a cluster with KEY=VALUE settings, and returns once all disks have joined. */
    public static SeparateRoles start(Path directory, Layout layout, String... settings)
            throws Exception {
        SeparateRoles cluster = new SeparateRoles(directory, layout, settings);
        try {
            for (String broker : cluster.names(RoleKind.BROKER)) {
                cluster.start(broker);
            }
            if (layout.processes()) {
                cluster.startProcesses();
            } else {
                cluster.startInThisProcess();
            }
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts a stopped role with additional settings. Does not wait for one that has a process. */
    public void start(String name, String... settings) throws Exception {
        Role role = role(name);
        if (layout.processes() || role.kind() == RoleKind.BROKER) {
            var _ = startProcess(name, settings);
        } else {
            CloseableStack parts = new CloseableStack();
            parts.add(role.kind().start(role.with(settings).load(), requireNonNull(context)));
            parts.add(RoleReporter.start(name, List.of(role.kind()), context));
            running.put(name, parts);
        }
    }

    /** Starts a stopped role in a process of its own, and returns at once. */
    public CommandProcess startProcess(String name, String... settings) throws IOException {
        Role role = role(name);
        var process =
                CommandProcess.role(
                        files,
                        name,
                        role.kind(),
                        role.with(settings),
                        TestInstallation.SHORT_LIVED);
        running.put(name, process);
        return process;
    }

    /** Stops the roles in this process, and restarts the only broker with empty topics. */
    public void replaceLog() throws Exception {
        inParallel(
                running.keySet().stream()
                        .filter(name -> !(running.get(name) instanceof CommandProcess))
                        .toList(),
                this::stop);
        requireNonNull(context).close();
        stop("broker");
        DirectoryTree.delete(directory().resolve("broker"));

        start("broker");
        var _ = connect();
    }

    /** Kills a role's process with SIGKILL, or stops a role in this process cleanly. */
    public void stop(String name) throws Exception {
        requireNonNull(running.remove(name), name).close();
    }

    public CommandProcess process(String name) {
        return (CommandProcess) requireNonNull(running.get(name), name);
    }

    public List<String> names(RoleKind kind) {
        return roles.keySet().stream().filter(name -> role(name).kind() == kind).toList();
    }

    @Override
    public String option() {
        return "--config=" + files.resolve("operator.yaml");
    }

    @Override
    public ConfigLoader configuration(PeerRole role) {
        return configuration(role, "test");
    }

    /** Returns new settings for one more process, and issues its certificate. */
    public ConfigLoader configuration(PeerRole role, String name) {
        try {
            return shared.copy()
                    .tls(authority.issueIfAbsent(new PeerIdentity(role, name), List.of()), "test");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public URI endpoint() {
        return endpoint("gateway");
    }

    public URI endpoint(String gateway) {
        return URI.create("http://127.0.0.1:" + role(gateway).port());
    }

    @Override
    public SecretsDirectory secrets() {
        return new SecretsDirectory(files);
    }

    @Override
    public List<String> diskNames() {
        return names(RoleKind.DISK);
    }

    @Override
    public Path diskDirectory(String name) {
        return directory().resolve("disks").resolve(name);
    }

    /**
     * Kills the processes, except that the broker of roles in this process stops cleanly after
     * them.
     */
    @Override
    public void close() {
        for (RoleKind kind : List.of(RoleKind.values()).reversed()) {
            List<String> names = names(kind).stream().filter(running::containsKey).toList();
            if (kind == RoleKind.BROKER && context != null) {
                context.close();
                context = null;
                names.forEach(name -> process(name).stop());
            }
            inParallel(names, this::stop);
        }
    }

    private void plan() {
        for (int i = 0; i < layout.brokers(); i++) {
            String name = name("broker", i);
            add(
                    RoleKind.BROKER,
                    name,
                    "broker.id=" + (i + 1),
                    "broker.controllerPort=" + (port(i) + 1),
                    "machine.dataDir=" + (i == 0 ? directory() : directory().resolve(name)),
                    "broker.voters="
                            + join(
                                    layout.brokers(),
                                    at -> (at + 1) + "@127.0.0.1:" + (port(at) + 1)),
                    "broker.clusterId=" + new Uuid(1, firstPort));
        }
        Path state = directory().resolve("state");
        for (int i = 0; i < layout.placements(); i++) {
            String name = name("metadata", i);
            add(
                    RoleKind.METADATA,
                    name,
                    "machine.dataDir=" + (i == 0 ? state : state.resolve(name)));
        }
        for (int i = 0; i < layout.disks(); i++) {
            String datacenter = "dc" + (i % layout.datacenters() + 1);
            int index = i / layout.datacenters();
            String id = datacenter + "-n" + (index + 1);
            add(
                    RoleKind.DISK,
                    id,
                    "disk.id=" + id,
                    "machine.datacenter=" + datacenter,
                    "machine.rack=r" + (index % 2 + 1),
                    "disk.dataDirs=" + diskDirectory(id));
        }
        add(RoleKind.REPAIR, "repair", "machine.dataDir=" + state);
        for (int i = 0; i < layout.gateways(); i++) {
            add(RoleKind.GATEWAY, name("gateway", i));
        }
        add(RoleKind.WORKER, "worker");
        add(RoleKind.WORKER, "worker-2");
    }

    private void add(RoleKind kind, String name, String... settings) {
        int port = port(roles.size());
        ConfigLoader config =
                configuration(PeerRole.parse(kind.command()), name)
                        .flags(List.of(settings))
                        .setIfAbsent("metrics.port", String.valueOf(port + 1));
        if (kind == RoleKind.WORKER) {
            config.setIfAbsent(
                    "console.gateway", layout.gateways() == 0 ? "" : endpoint().toString());
        } else if (kind != RoleKind.REPAIR) {
            config.setIfAbsent(
                    kind == RoleKind.GATEWAY ? "gateway.port" : "machine.port",
                    String.valueOf(port));
        }
        roles.put(name, new Role(kind, port, config));
    }

    /** Loads no configuration, whose topic prefix would apply to this whole JVM. */
    private void startProcesses() throws Exception {
        for (String broker : names(RoleKind.BROKER)) {
            process(broker).await(() -> isListening(role(broker).port()));
        }
        try (var create =
                new CommandProcess(
                        files.resolve("topics.out"),
                        List.of(),
                        "topics",
                        "create",
                        "--new-cluster",
                        option())) {
            assertThat(create.awaitExitCode()).as("%s", create.output()).isZero();
        }
        List<String> others = stopped();
        for (String name : others) {
            start(name);
        }
        for (String name : others) {
            process(name).await(() -> isReady(name));
        }
    }

    private ProcessContext connect() throws Exception {
        CyxConfig config = configuration(PeerRole.OPERATOR).load();
        try (BrokerLink broker = new BrokerLink(config.kafka())) {
            broker.awaitBroker();
            var _ = broker.createTopics();
        }
        var _ = new LoggedSchemas(kafka()).publish(SchemaBundle.events());
        context = ProcessContext.connect(config, true, TestServer::report);
        return context;
    }

    private void startInThisProcess() throws Exception {
        ProcessContext connected = connect();
        var _ = LogGuard.declareNewCluster(kafka());
        // Metadata may wait for a checkpoint from the disks.
        inParallel(
                Stream.concat(names(RoleKind.METADATA).stream(), diskNames().stream()).toList(),
                this::start);
        inParallel(stopped(), this::start);
        Awaitility.await("all disks")
                .atMost(TestServer.WAIT_MAX)
                .until(
                        connected.cluster()::map,
                        map -> map.healthyCount() + map.fullCount() == layout.disks());
    }

    /** Returns whether a role that has a process passes its readiness check. */
    public boolean isReady(String name) {
        try (var _ =
                URI.create("http://127.0.0.1:" + (role(name).port() + 1) + "/readyz")
                        .toURL()
                        .openStream()) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void inParallel(List<String> names, ThrowingConsumer<String> action) {
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            names.stream()
                    .map(name -> CompletableFuture.runAsync(() -> action.accept(name), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private List<String> stopped() {
        return roles.keySet().stream()
                .filter(name -> !running.containsKey(name) && role(name).kind() != RoleKind.WORKER)
                .toList();
    }

    private Role role(String name) {
        return requireNonNull(roles.get(name), name);
    }

    /** The port after a role's own is for its controller or its health checks. */
    private int port(int roleIndex) {
        return firstPort + 2 * roleIndex;
    }

    private static String name(String kind, int index) {
        return index == 0 ? kind : kind + "-" + (index + 1);
    }

    private static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }
}
