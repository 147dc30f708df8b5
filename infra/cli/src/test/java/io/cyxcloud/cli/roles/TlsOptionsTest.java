package io.cyxcloud.cli.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TlsOptionsTest {
    private static CyxConfig parse(String... arguments) {
        ConfigLoader loader = new ConfigLoader().set("gateway.host", "0.0.0.0", "test");
        CommandLine.populateCommand(new TlsOptions(), arguments).applyTo(loader);
        return loader.load();
    }

    @Test
    void rejectsIncompleteAndConflictingOptions(@TempDir Path empty) {
        assertThatThrownBy(() -> parse("--tls-key=k")).hasMessageContaining("give both");
        assertThatThrownBy(() -> parse("--tls-cert=c", "--tls-self-signed"))
                .hasMessageContaining("only one");
        assertThatThrownBy(() -> parse("--certs-dir=" + empty)).hasMessageContaining("public.crt");
    }

    @Test
    void linksUseAPublicHostThatTheCertificateCovers(@TempDir Path directory) throws IOException {
        TlsFiles files =
                CertificateAuthority.create(directory, Clock.systemUTC())
                        .issue(
                                new PeerIdentity(PeerRole.GATEWAY, "g"),
                                List.of("*.nas.lan", "nas.lan", "10.0.0.1"));
        Files.copy(files.certificate(), directory.resolve("public.crt"));
        Path key = Files.copy(files.key(), directory.resolve("private.key"));
        CyxConfig named = parse("--certs-dir=" + directory);

        assertThat(named.gateway().tlsKey()).isEqualTo(key.toString());
        assertThat(ConsoleSection.advertisedEndpoint(named, "10.0.0.1")).hasHost("10.0.0.1");
        assertThat(ConsoleSection.advertisedEndpoint(named, "10.0.0.2")).hasHost("nas.lan");
        assertThat(ConsoleSection.advertisedEndpoint(parse("--tls-self-signed"), "fd00::1"))
                .hasToString("https://[fd00::1]:9000");
    }

    @Test
    void namesTheCertificatesThatOnlyMinioWouldUse(@TempDir Path home) throws IOException {
        Path certs = home.resolve(".minio/certs");
        Files.createDirectories(certs.resolve("CAs"));
        assertThat(warnings(home)).isEmpty();

        Files.createDirectory(certs.resolve("..data"));
        for (String file : List.of("public.crt", "private.key", "..data/public.crt")) {
            Files.createFile(certs.resolve(file));
        }
        assertThat(warnings(home))
                .singleElement()
                .asString()
                .contains("plain HTTP", "--certs-dir " + certs);
        assertThat(warnings(home, "--tls-self-signed")).isEmpty();
        assertThat(warnings(home, "--certs-dir=" + certs)).isEmpty();

        Files.createFile(certs.resolve("CAs/ca.crt"));
        Files.createFile(Files.createDirectory(certs.resolve("nas.lan")).resolve("public.crt"));
        assertThat(warnings(home, "--certs-dir=" + certs))
                .satisfiesExactly(
                        first -> assertThat(first).contains("CAs has no effect"),
                        second -> assertThat(second).contains("nas.lan has no effect"));
    }

    private static List<String> warnings(Path home, String... arguments) throws IOException {
        ConfigLoader loader = new ConfigLoader();
        TlsOptions options = CommandLine.populateCommand(new TlsOptions(), arguments);
        options.applyTo(loader);
        return options.ignoredCertificates(loader, List.of(home, home));
    }
}
