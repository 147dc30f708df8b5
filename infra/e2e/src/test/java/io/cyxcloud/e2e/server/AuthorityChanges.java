package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.process.Parallel;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestServer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;

/** Rotates the CA of a running server. */
final class AuthorityChanges {
    private AuthorityChanges() {}

    /** Rotates while a client with the SDK's default retries writes and reads {@code rotated}. */
    static void rotateWhileWriting(TestServer server, Path scratch, String bucket, int sizeBytes)
            throws Exception {
        URI endpoint = URI.create(server.local().info().endpoint());
        try (var s3 = TestServer.client(endpoint, bucket, 3);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var rotation =
                    threads.submit(() -> {
                        rotate(server, scratch);
                        return true;
                    });
            await().atMost(TestServer.WAIT_MAX)
                    .pollInterval(Duration.ofMillis(250))
                    .until(() -> {
                        boolean isDone = rotation.isDone();
                        s3.put("rotated", sizeBytes);
                        assertThat(s3.get("rotated")).hasSize(sizeBytes);
                        return isDone;
                    });
            var _ = rotation.get();
        }
    }

    /** Checks that the internal TCP ports accept an operator before the rotation, and not after. */
    static void rotate(TestServer server, Path scratch) throws Exception {
        RunDirectory run = server.local().run();
        TlsFiles own =
                CertificateAuthority.files(
                        run.pki(),
                        new PeerIdentity(
                                PeerRole.OPERATOR, server.local().info().machine().name()));
        TlsFiles old =
                new TlsFiles(
                        Files.copy(own.certificate(), scratch.resolve("old.crt")),
                        Files.copy(own.key(), scratch.resolve("old.key")),
                        own.authority());
        List<Integer> ports = accepting(server, old);
        assertThat(ports)
                .as("peers, queries, a broker, a controller, a disk")
                .hasSizeGreaterThan(4);

        assertThat(server.output("pki", "rotate")).contains("retire: ", "confirmed by m1");

        await().atMost(TestServer.WAIT_MAX)
                .untilAsserted(() -> {
                    assertThat(accepting(server, old)).isEmpty();
                    assertThat(accepting(server, own)).containsAll(ports);
                });
    }

    private static List<Integer> accepting(TestServer server, TlsFiles files) throws Exception {
        LocalServer local = server.local();
        MachineEntry machine =
                RosterFile.read(local.run().rosterFile())
                        .machine(local.info().machine().number())
                        .orElseThrow();
        TlsSnapshot tls = TlsSnapshot.read(files);
        var context =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .keyManager(tls.key(), tls.chain())
                                .trustManager(tls.authorities())
                                .build();
        List<Integer> ports =
                IntStream.range(machine.ports().first(), machine.ports().console())
                        .boxed()
                        .toList();
        return Parallel.map(ports, port -> accepts(context, machine.address(), port) ? port : 0)
                .stream()
                .filter(port -> port != 0)
                .toList();
    }

    /** In TLS 1.3, a client learns of its rejection when it reads. */
    private static boolean accepts(JdkSslContext context, String host, int port) {
        try (var socket =
                (SSLSocket) context.context().getSocketFactory().createSocket(host, port)) {
            socket.setSoTimeout(10_000);
            socket.startHandshake();
            socket.setSoTimeout(1_000);
            try {
                return socket.getInputStream().read() >= 0;
            } catch (SocketTimeoutException e) {
                return true;
            }
        } catch (IOException e) {
            return false;
        }
    }
}
