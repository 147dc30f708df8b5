package io.cyxcloud.s3.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.testkit.PemPair;
import io.cyxcloud.testkit.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.net.ServerSSLOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointTlsTest {
    @TempDir private Path directory;
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void reloadsOnlyValidCertificatePairs() throws Exception {
        PemPair first = new TestAuthority(directory).issueEndpoint("EC");
        PemPair second = new TestAuthority(directory).issueEndpoint("RSA");
        GatewayConfig.Tls files = first.write(directory, GatewayConfig.Tls::new);
        EndpointTls tls = new EndpointTls(vertx, files, true);
        List<ServerSSLOptions> applied = new ArrayList<>();
        tls.poll(applied::add);
        assertThat(applied).as("nothing changed").isEmpty();

        PemPair.replace(files.certificate(), second.chainPem());
        tls.poll(applied::add);
        assertThat(applied).as("only the certificate was replaced").isEmpty();
        PemPair.replace(files.key(), "nonsense");
        tls.poll(applied::add);
        Files.delete(files.key());
        tls.poll(applied::add);
        assertThat(applied).as("no key").isEmpty();

        PemPair.replace(files.key(), second.keyPem());
        tls.poll(applied::add);
        assertThat(applied).hasSize(1);
        tls.poll(applied::add);
        assertThat(applied).as("applied only once").hasSize(1);
    }

    @Test
    void reportsWhyFilesAreUnusable() throws Exception {
        PemPair pair = new TestAuthority(directory).issueEndpoint("EC");
        PemPair other = new TestAuthority(directory).issueEndpoint("EC");
        GatewayConfig.Tls files = pair.write(directory, GatewayConfig.Tls::new);
        PemPair.replace(files.key(), other.keyPem());
        assertRejected(files, "is not the key of the first certificate");
        PemPair.replace(files.key(), pair.chainPem());
        assertRejected(files, "both in PEM");
        PemPair.replace(files.key(), "");
        assertRejected(files, "both in PEM");
        Files.delete(files.key());
        assertRejected(files, "endpoint.key does not exist");
    }

    private void assertRejected(GatewayConfig.Tls files, String message) {
        assertThatThrownBy(() -> new EndpointTls(vertx, files, true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message);
    }
}
