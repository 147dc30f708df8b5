package io.cyxcloud.e2e.nodes;

import io.cyxcloud.e2e.support.ShortLivedJvmFlags;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.pki.CertificateAuthority;
import io.cyxcloud.server.process.ChildProcess;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A storage node in its own process that joins a running cluster. Others reach it through a {@link
 * PartitionableTcpProxy}, because its localhost resolves to a different address. Not thread-safe.
 */
final class JoinedNode implements AutoCloseable {
    private static final long CAPACITY_BYTES = 4L << 30;
    private static final String ORIGIN = "test";
    private static final String BIND_ADDRESS = "127.0.0.2";

    private final String id;
    private final Path directory;
    private final ConfigLoader config;
    private final PartitionableTcpProxy relay;
    private @Nullable ChildProcess process;

    /**
     * Prepares the node without starting it.
     *
     * @param data the cluster's data directory
     */
    JoinedNode(TestCluster cluster, Path data, String datacenter, String id) throws IOException {
        this.id = id;
        this.directory = data.resolve("joined").resolve(id);
        int port = TestPorts.next();
        this.relay =
                new PartitionableTcpProxy(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        new InetSocketAddress(InetAddress.ofLiteral(BIND_ADDRESS), port));
        TlsFiles tls =
                CertificateAuthority.openOrCreate(data.resolve("pki"), Clock.systemUTC())
                        .issueIfAbsent(new PeerIdentity(PeerRole.NODE, id), List.of());
        this.config =
                cluster.roles()
                        .configuration(cluster.nodeNames().getFirst())
                        .set("node.id", id, ORIGIN)
                        .set("node.datacenter", datacenter, ORIGIN)
                        .set("node.host", "localhost", ORIGIN)
                        .set("node.port", String.valueOf(port), ORIGIN)
                        .set("node.dataDir", shards().toString(), ORIGIN)
                        .set("tls.certificate", tls.certificate().toString(), ORIGIN)
                        .set("tls.key", tls.key().toString(), ORIGIN);
        Files.createDirectories(directory);
        Files.writeString(hosts(), BIND_ADDRESS + " localhost\n");
    }

    String id() {
        return id;
    }

    PartitionableTcpProxy relay() {
        return relay;
    }

    long pid() {
        return process().pid();
    }

    void start() throws IOException {
        start(CAPACITY_BYTES);
    }

    /** Starts the node with only the given amount of free capacity. */
    void startAlmostFull(long headroomBytes) throws IOException {
        start(usedBytes() + headroomBytes);
    }

    /** Kills the node with SIGKILL. */
    void kill() {
        process().kill();
        process = null;
    }

    /** Returns the node's data directory. */
    Path shards() {
        return directory.resolve("shards");
    }

    private void start(long capacityBytes) throws IOException {
        Path file = directory.resolve("node.yaml");
        Files.writeString(
                file,
                config.copy().set("node.capacity", String.valueOf(capacityBytes), ORIGIN).toYaml());
        process =
                ChildProcess.start(
                        new ChildProcess.Spec(
                                id,
                                ShortLivedJvmFlags.flags(
                                        RoleKind.NODE, "-Djdk.net.hosts.file=" + hosts()),
                                List.of("node", "--config", file.toString()),
                                directory.resolve("node.log"),
                                directory.resolve("node.pid")));
    }

    private Path hosts() {
        return directory.resolve("hosts");
    }

    private long usedBytes() throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.walk(shards())) {
            for (Path file : files.filter(f -> f.toString().endsWith(".seg")).toList()) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }

    private ChildProcess process() {
        if (process == null) {
            throw new IllegalStateException(id + " is not running");
        }
        return process;
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            process.kill();
        }
        relay.close();
    }
}
