package io.cyxcloud.kafka.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.testkit.TestAuthority;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
class ClusterTlsTest {
    private static final int BUFFER_BYTES = 1 << 16;

    @TempDir private Path directory;
    private TestAuthority authority;
    private TlsFiles gateway;

    @BeforeEach
    void createAuthority() {
        authority = new TestAuthority(directory);
        gateway = authority.issue("gateway", "g1");
    }

    @Test
    void aClientAcceptsOnlyABrokerAsServer() throws Exception {
        handshake(gateway, authority.issue("broker", "b1"));
        assertThatThrownBy(() -> handshake(gateway, authority.issue("disk", "n1")))
                .isInstanceOf(SSLException.class)
                .hasStackTraceContaining("cyx://disk/n1 is not a broker");
    }

    @Test
    void aClientRejectsARevokedBroker() {
        TlsFiles broker = authority.issue("broker", "b1");
        authority.revoke(broker);
        assertThatThrownBy(() -> handshake(gateway, broker)).hasStackTraceContaining("is revoked");
    }

    @Test
    void aBrokerRejectsExpiredAndForeignCertificates() throws Exception {
        TlsFiles broker = authority.issue("broker", "b1");
        TlsFiles other =
                new TestAuthority(Files.createDirectory(directory.resolve("other")))
                        .issue("operator", "o1");
        TlsFiles foreign = new TlsFiles(other.certificate(), other.key(), broker.authority());
        assertThatThrownBy(() -> handshake(foreign, broker)).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> handshake(authority.issueExpired("operator", "o2"), broker))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void bothEndsCloseAConnectionOfARetiredAuthority() throws Exception {
        List<SSLEngine> ends = handshake(gateway, authority.issue("broker", "b1"));
        authority.trust(new TestAuthority(Files.createDirectory(directory.resolve("next"))));
        for (SSLEngine end : ends) {
            await().until(() ->
                    end.unwrap(ByteBuffer.allocate(0), ByteBuffer.allocate(BUFFER_BYTES))
                                    .getStatus()
                            == SSLEngineResult.Status.CLOSED);
        }
    }

    private static List<SSLEngine> handshake(TlsFiles clientFiles, TlsFiles serverFiles)
            throws SSLException {
        try (ClusterTls clients = new ClusterTls();
                ClusterTls servers = new ClusterTls()) {
            clients.configure(ClusterTls.clientProperties(Map.of(), clientFiles));
            servers.configure(RoleAuthorizer.brokerProperties(serverFiles));
            SSLEngine client = clients.createClientSslEngine("broker", 9092, "https");
            SSLEngine server = servers.createServerSslEngine("client", 1);
            ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
            ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
            client.beginHandshake();
            server.beginHandshake();
            for (int round = 0; round < 100; round++) {
                step(client, toClient, toServer);
                step(server, toServer, toClient);
                if (client.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
                        && server.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                    return List.of(client, server);
                }
            }
            throw new AssertionError("the handshake neither finished nor failed");
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.unwrap(in.flip(), ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
        for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
            task.run();
        }
        engine.wrap(ByteBuffer.allocate(0), out);
    }
}
