package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.e2e.support.ShortLivedJvmFlags;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A disk in a separate process inside a {@link NatNamespace}, which accepts no inbound connections.
 * It joins a cluster through a relay, stores shards and serves them.
 */
final class UnreachableDisk implements AutoCloseable {
    private static final String ORIGIN = "test";
    private static final DiskId ID = new DiskId("home-n1");
    private static final int SIZE = 300_000;

    /** A gateway tries QUIC for one second before it reaches the disk. */
    private static final int OBJECTS_MAX = 200;

    private final SeparateRoles cluster;

    private final NatNamespace namespace;
    private final DiskEndpoint relayEndpoint;
    private final AutoCloseable relay;
    private final CommandProcess process;

    UnreachableDisk(SeparateRoles cluster, Path data, NatNamespace namespace) throws Exception {
        this.cluster = cluster;

        this.namespace = namespace;
        this.relayEndpoint = new DiskEndpoint("127.0.0.1", TestPorts.next());
        this.relay =
                RoleKind.RELAY.start(
                        cluster.configuration(PeerRole.RELAY, "r1")
                                .set("machine.port", String.valueOf(relayEndpoint.port()), ORIGIN)
                                .load(),
                        _ -> {});
        Path directory = data.resolve("joined").resolve(ID.value());

        Files.createDirectories(directory);
        ConfigLoader config =
                cluster.configuration(PeerRole.DISK, ID.value())
                        .set("disk.id", ID.value(), ORIGIN)
                        .set("machine.datacenter", "home", ORIGIN)
                        .set("disk.relays", relayEndpoint.toString(), ORIGIN)
                        .set("disk.dataDirs", directory.resolve("shards").toString(), ORIGIN)
                        .set("disk.capacity", "4GiB", ORIGIN)
                        // The namespace has no loopback interface of its own.
                        .set("metrics.host", "0.0.0.0", ORIGIN);
        this.process =
                namespace.within(() ->
                        CommandProcess.role(
                                directory,
                                "disk",
                                RoleKind.DISK,
                                config,
                                ShortLivedJvmFlags.FLAGS));
    }

    /** Writes objects until the disk stores a shard, then verifies its shards. */
    void storeAndServe(TestBucketClient objects) throws Exception {
        cluster.awaitHealthy(cluster.diskNames().size() + 1);
        assertThatThrownBy(
                        () -> {
                            try (Socket socket = new Socket()) {
                                socket.connect(
                                        new InetSocketAddress(namespace.address(), 7101), 300);
                            }
                        })
                .as("inbound connections are dropped")
                .isInstanceOf(SocketTimeoutException.class);

        try (ShardClient client =
                new ShardClient(
                        ShardClientConfig.standard(),
                        cluster.configuration(PeerRole.OPERATOR).load().tls().files())) {
            int count = 0;
            List<ShardPage.Entry> stored = List.of();
            while (stored.isEmpty() && count < OBJECTS_MAX) {
                objects.put("home/" + count++, SIZE);
                stored =
                        client.list(ID, relayEndpoint, ShardRange.all(), 100)
                                .get(10, TimeUnit.SECONDS)
                                .shards();
            }
            assertThat(stored).as("the disk's shards of %d objects", count).isNotEmpty();
            for (ShardPage.Entry entry : stored) {
                assertThat(client.verify(ID, relayEndpoint, entry.id()).get(10, TimeUnit.SECONDS))
                        .isEqualTo(entry.stat());
            }
            for (int i = 0; i < count; i++) {
                assertThat(objects.get("home/" + i))
                        .isEqualTo(TestBucketClient.content("home/" + i, SIZE));
            }
        }
    }

    @Override
    public void close() throws IOException {
        process.close();
        try {
            relay.close();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
