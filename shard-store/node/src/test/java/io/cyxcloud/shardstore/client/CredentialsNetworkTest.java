package io.cyxcloud.shardstore.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.DatagramSizes;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerRejection;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.server.InMemoryShardHandler;
import io.cyxcloud.shardstore.server.ServerLimits;
import io.cyxcloud.shardstore.server.ServerTransports;
import io.cyxcloud.shardstore.server.ShardServer;
import io.cyxcloud.testkit.TestAuthority;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests certificate renewal and revocation on live connections, and networks that block UDP. */
class CredentialsNetworkTest {
    private static final DiskId DISK = new DiskId("n1");

    /**
     * Short timeouts make the server check its connections often, which is when it notices a
     * revocation.
     */
    private static final ServerLimits LIMITS =
            new ServerLimits(64, 64, 64, 64 << 20, 64 << 20, 1_000, 1_000, 60_000, 50);

    private static NetThreads threads;
    @TempDir private Path directory;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final InMemoryShardHandler shards = new InMemoryShardHandler(Runnable::run);
    private TestAuthority authority;
    private TlsFiles nodeTls;
    private TlsFiles gatewayTls;
    private DiskEndpoint endpoint = new DiskEndpoint("127.0.0.1", 1);

    @BeforeAll
    static void loops() {
        threads = new NetThreads(2, "test-net");
    }

    @AfterAll
    static void stop() {
        threads.close();
    }

    @BeforeEach
    void cluster() throws IOException {
        authority = new TestAuthority(directory);
        nodeTls = authority.issue("disk", "n1");
        gatewayTls = authority.issue("gateway", "g1");
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = new DiskEndpoint("127.0.0.1", socket.getLocalPort());
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "QUIC"})
    void newConnectionsUseRenewedCertificates(Transport transport) throws Exception {
        ShardServer server = server(ServerTransports.both());
        ShardClient client = client(transport, 1_000, 60_000);
        client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
        TlsFiles old = copyOf(gatewayTls);
        authority.renew(nodeTls, "disk", "n1");
        authority.renew(gatewayTls, "gateway", "g1");
        authority.revoke(old); // Peers that still present the old certificate are rejected.
        Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> server.connectionCount() == 0);
        Awaitility.await()
                .atMost(20, TimeUnit.SECONDS)
                .ignoreExceptions() // The files are polled every half second.
                .until(() -> client.ping(DISK, endpoint).get(5, TimeUnit.SECONDS) == null);
        assertThat(connections(server)).isEqualTo(2);

        Files.writeString(gatewayTls.certificate(), "half a cert");
        client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
        assertThat(connections(server)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "QUIC"})
    void disconnectsRejectsAndCountsRevokedPeers(Transport transport) throws Exception {
        ShardServer server = server(ServerTransports.both());
        ShardClient client = client(transport, 1_000, 60_000);
        client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
        authority.revoke(gatewayTls);
        Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> server.connectionCount() == 0);
        assertThatThrownBy(() -> client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ShardException.class);
        assertThat(server.stats().rejected(PeerRejection.REVOKED)).isPositive();
        assertThat(connections(server)).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "QUIC"})
    void followsARotationOfTheAuthority(Transport transport) throws Exception {
        TestAuthority next = new TestAuthority(Files.createDirectory(directory.resolve("next")));
        authority.trust(authority, next);
        next.trust(authority, next);
        ShardServer server = server(ServerTransports.both());
        ShardClient client = client(transport, 5_000, 60_000);
        client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);

        next.renew(nodeTls, "disk", "n1");
        next.renew(gatewayTls, "gateway", "g1");
        Awaitility.await()
                .until(() -> {
                    client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS); // None may fail.
                    return connections(server) > 1 && server.connectionCount() == 1;
                });

        gatewayTls = next.issue("gateway", "thief"); // Its own ca.pem keeps both authorities.
        authority.renew(gatewayTls, "gateway", "thief");
        ShardClient thief = client(transport, 5_000, 60_000);
        thief.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
        authority.trust(next);
        Awaitility.await()
                .untilAsserted(() ->
                        assertThatThrownBy(
                                        () -> thief.ping(DISK, endpoint).get(20, TimeUnit.SECONDS))
                                .hasCauseInstanceOf(ShardException.class));
        client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
    }

    @Test
    void revokedNodesAreRejectedByTheirClients() throws Exception {
        var _ = server(ServerTransports.both());
        authority.revoke(nodeTls);
        ShardClient client = client(Transport.QUIC, 1_000, 60_000);
        assertThatThrownBy(() -> client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ShardException.class);
    }

    @Test
    void fallsBackToTcpAndCachesTheChoice() throws Exception {
        ShardServer server = server(new ServerTransports(false, DatagramSizes.LOOPBACK_BYTES));
        // This socket drops every datagram, as a firewall would.
        try (var silent = new DatagramSocket(endpoint.port(), InetAddress.getLoopbackAddress())) {
            assertThat(silent.isBound()).isTrue();
            ShardClient client = client(Transport.QUIC, 700, 100);
            client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
            assertThat(server.stats().connectionsOverTcp()).isEqualTo(1);
            assertThat(received(silent)).as("datagrams of the first try").isPositive();
            // The idle timeout has closed the connection.
            Awaitility.await()
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> server.connectionCount() == 0);
            client.ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
            assertThat(server.stats().connectionsOverTcp()).isEqualTo(2);
            assertThat(received(silent)).as("QUIC is not tried again so soon").isZero();
        }
    }

    private static int received(DatagramSocket socket) throws IOException {
        socket.setSoTimeout(50);
        int count = 0;
        while (true) {
            try {
                socket.receive(new DatagramPacket(new byte[2_000], 2_000));
                count++;
            } catch (SocketTimeoutException e) {
                return count;
            }
        }
    }

    private static long connections(ShardServer server) {
        return server.stats().connectionsOverQuic() + server.stats().connectionsOverTcp();
    }

    private TlsFiles copyOf(TlsFiles files) throws IOException {
        Path certificate = directory.resolve("old.pem");
        Files.copy(files.certificate(), certificate);
        return new TlsFiles(certificate, files.key(), files.authority());
    }

    private ShardServer server(ServerTransports transports) throws IOException {
        ShardServer server =
                new ShardServer(DISK, endpoint, shards, LIMITS, nodeTls, threads, transports);
        open.add(server);
        server.start();
        return server;
    }

    private ShardClient client(Transport transport, int handshakeTimeoutMs, int idleTimeoutMs)
            throws IOException {
        TransportConfig defaults = TransportConfig.of(transport);
        ShardClient client =
                new ShardClient(
                        new ShardClientConfig(
                                1, 1, 10, 8, 1 << 24, 8, 2_000, 9_000, 50, 1_000, idleTimeoutMs),
                        gatewayTls,
                        threads,
                        new TransportConfig(
                                transport,
                                defaults.locality(),
                                defaults.datagramBytes(),
                                handshakeTimeoutMs,
                                60_000,
                                defaults.quicRequestsMax()));
        open.add(client);
        return client;
    }
}
