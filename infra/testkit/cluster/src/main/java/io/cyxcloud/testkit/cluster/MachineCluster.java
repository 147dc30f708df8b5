package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.status.StatusCommand;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Machine} of {@code cyxcloud server} in this process, with the directories of {@code
 * cyxcloud dev}. Tests find it as commands do. With {@code -Pcontainers} it runs in a container.
 * One thread at a time may start, change or close it.
 */
public final class MachineCluster extends TestCluster {
    private static final Logger LOG = LoggerFactory.getLogger(MachineCluster.class);

    private final ConfigLoader settings;
    private final List<Path> disks;
    private final int s3Port = TestPorts.next();
    private final int metricsPort = TestPorts.next();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private CloseableStack parts = new CloseableStack();

    private MachineCluster(Path directory, int diskCount, String... overrides) throws IOException {
        super(directory);
        this.disks = MachineOptions.disksIn(directory, diskCount);
        this.settings =
                settings(overrides)
                        .setIfAbsent("machine.address", "127.0.0.1")
                        .setIfAbsent("gateway.port", String.valueOf(s3Port));
        if (disks.stream().noneMatch(Files::exists)) {
            settings.setIfAbsent("machine.port", String.valueOf(TestPorts.next(PortBlock.SIZE)));
        }
    }

    /**
     * Starts a server, and returns once all of its roles run.
     *
     * @param diskCount with three or more, the log has three replicas, which costs time
     * @param settings KEY=VALUE pairs
     */
    public static MachineCluster start(Path directory, int diskCount, String... settings)
            throws Exception {
        MachineCluster cluster = new MachineCluster(directory, diskCount, settings);
        cluster.start();
        return cluster;
    }

    /** Starts the server after {@link #close}, on the same ports. */
    public void start() throws Exception {
        parts = new CloseableStack();
        reports.clear();
        ConfigLoader own = settings.copy().setIfAbsent("metrics.port", String.valueOf(metricsPort));
        try {
            if (DevContainer.isEnabled()) {
                parts.add(DevContainer.start(directory(), disks.size(), own));
            } else {
                Machine machine =
                        Machine.open(MachineOptions.of(own, disks), this::report, this::onFailure);
                var _ =
                        parts.<AutoCloseable>add(
                                () -> DirectoryTree.delete(machine.runDirectory().root()));
                parts.add(machine);
                parts.add(StatusCommand.serve(machine));
                machine.start();
                machine.startRemaining();
            }
            Awaitility.await("the console")
                    .atMost(TestServer.WAIT_MAX)
                    .until(() -> isListening(console().getHost(), console().getPort()));
            awaitHealthy(disks.size());
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    @Override
    public String option() {
        return "--data=" + directory();
    }

    @Override
    public ConfigLoader configuration(PeerRole role) {
        ConfigLoader config = settings.copy();
        server().configure(config, role);
        return config;
    }

    @Override
    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + s3Port);
    }

    public URI console() {
        return URI.create(server().info().console());
    }

    /** Returns the HOST:PORT of the metrics and health checks. */
    public String metricsAddress() {
        return "127.0.0.1:" + metricsPort;
    }

    @Override
    public SecretsDirectory secrets() {
        return new SecretsDirectory(disks().getFirst().shared());
    }

    /** Returns the disks that are not pulled. */
    public List<Disk> disks() {
        return disks.stream().flatMap(path -> Disk.in(path).stream()).toList();
    }

    @Override
    public List<String> diskNames() {
        return disks().stream().map(disk -> disk.name().toString()).toList();
    }

    @Override
    public Path diskDirectory(String name) {
        return disks().get(diskNames().indexOf(name)).shards();
    }

    /** Takes a disk away until the result is closed, and waits until the cluster has noticed. */
    public AutoCloseable pull(Disk disk) throws IOException {
        AutoCloseable pulled = pull(disk.name().toString());
        awaitHealthy(disks().size());
        return pulled;
    }

    /** Takes the named disk away until the result is closed, and returns at once. */
    public AutoCloseable pull(String name) throws IOException {
        Path root = disks().get(diskNames().indexOf(name)).root();
        Path away = Files.move(root, root.resolveSibling("pulled-" + root.getFileName()));
        // The server would format a new disk at a path that stays missing.
        Files.createFile(root);
        return () ->
                Files.move(
                        Files.createSymbolicLink(directory().resolve("link"), away),
                        root,
                        StandardCopyOption.ATOMIC_MOVE);
    }

    /** Stops the server, and fails the test if its process would have ended earlier. */
    @Override
    public void close() {
        List<String> fatal = List.copyOf(failures);
        parts.close();
        failures.clear();
        assertThat(fatal).as("fatal errors of the server").isEmpty();
    }

    /** Returns the server's messages to the operator since its last start. Thread-safe. */
    public List<String> reports() {
        return List.copyOf(reports);
    }

    private void report(String line) {
        LOG.info(line);
        reports.add(line);
    }

    private void onFailure(String reason) {
        LOG.error(reason);
        failures.add(reason);
    }

    private LocalServer server() {
        return LocalServer.ofDisk(System.getenv(), disks.getFirst()).orElseThrow();
    }
}
