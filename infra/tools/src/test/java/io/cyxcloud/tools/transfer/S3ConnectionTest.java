package io.cyxcloud.tools.transfer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which certificates the S3 and admin clients accept, and how they explain the others. */
class S3ConnectionTest {
    private final Vertx vertx = Vertx.vertx();
    @TempDir private Path directory;

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void onlyThePinnedCertificateIsValidAtAnyAddress() throws Exception {
        TlsFiles own = issue("own", 0);
        TlsFiles other = issue("other", 0);
        S3Connection misnamed = serve(own, own, true);

        assertFails(misnamed.pinning(other.certificate()), "for another host");
        S3Connection pinned = misnamed.pinning(own.certificate());
        callS3(pinned);
        callAdmin(pinned);
    }

    @Test
    void failuresNameTheRemedy() throws IOException {
        TlsFiles expired = issue("expired", 900);
        TlsFiles valid = issue("valid", 0);

        assertFails(serve(valid, expired, true), "--ca-bundle");
        assertFails(serve(expired, expired, true), "Renew it");
        assertFails(serve(valid, valid, false), "Use http://");
        S3Connection tls = serve(valid, valid, true);
        URI plain = URI.create("http://" + tls.endpoint().getAuthority());
        assertFails(new S3Connection(plain, tls.region(), tls.credentials(), null), "use https://");
    }

    @Test
    void aProxyIsNotUsedForThisMachine() throws Exception {
        TlsFiles own = issue("own", 0);
        S3Connection local = serve(own, own, true).pinning(own.certificate());
        System.setProperty("https.proxyHost", "127.0.0.1");
        System.setProperty("https.proxyPort", "9");
        try {
            callS3(local);
            URI remote = URI.create("https://192.0.2.1");
            assertThatThrownBy(() ->
                            callS3(
                                    new S3Connection(
                                            remote, local.region(), local.credentials(), null)))
                    .hasMessageContaining("127.0.0.1:9");
        } finally {
            System.clearProperty("https.proxyHost");
            System.clearProperty("https.proxyPort");
        }
    }

    private TlsFiles issue(String name, int daysAgo) throws IOException {
        return CertificateAuthority.create(
                        directory.resolve(name),
                        Clock.offset(Clock.systemUTC(), Duration.ofDays(-daysAgo)))
                .issue(new PeerIdentity(PeerRole.GATEWAY, name), List.of());
    }

    private S3Connection serve(TlsFiles served, TlsFiles trusted, boolean usesTls) {
        var pair =
                new PemKeyCertOptions()
                        .setCertPath(served.certificate().toString())
                        .setKeyPath(served.key().toString());
        int port =
                vertx.createHttpServer(
                                new HttpServerOptions().setSsl(usesTls).setKeyCertOptions(pair))
                        .exceptionHandler(_ -> {})
                        .requestHandler(request -> {
                            var _ = request.response().setStatusCode(204).end();
                        })
                        .listen(0, "127.0.0.2")
                        .await()
                        .actualPort();
        return new S3Connection(
                URI.create("https://127.0.0.2:" + port),
                "us-east-1",
                S3Endpoint.keyPair("k", "s"),
                S3Connection.readAuthorities(trusted.authority()));
    }

    private static void assertFails(S3Connection connection, String advice) {
        assertThatThrownBy(() -> callS3(connection)).hasMessageContaining(advice);
        assertThatThrownBy(() -> callAdmin(connection)).hasMessageContaining(advice);
    }

    private static void callS3(S3Connection connection) throws IOException {
        try (RawS3Client client = connection.open(Duration.ofMinutes(1))) {
            var _ = client.call(S3Request.of("GET", "", ""));
        }
    }

    private static void callAdmin(S3Connection connection) throws InterruptedException {
        HttpAdminClient.connect(
                        connection.endpoint(),
                        connection.sslContext(),
                        () -> connection.signer("admin"))
                .close();
    }
}
