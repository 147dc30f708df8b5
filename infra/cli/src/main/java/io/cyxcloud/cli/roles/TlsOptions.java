package io.cyxcloud.cli.roles;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.machine.SelfSignedTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make a server's S3 endpoint and console use TLS. */
final class TlsOptions {
    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Serve HTTPS with this PEM certificate chain.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The certificate's PEM key, without a passphrase.")
    private @Nullable Path key;

    @Option(
            names = "--tls-self-signed",
            description = "Serve HTTPS with a certificate that the cluster issues and renews.")
    private boolean isSelfSigned;

    /** MinIO's option. */
    @Option(
            names = {"--certs-dir", "-S"},
            paramLabel = "DIR",
            hidden = true)
    private @Nullable Path directory;

    /** Throws {@link OperatorException} if the options conflict or a file is unreadable. */
    void applyTo(ConfigLoader loader) {
        if (Stream.of(certificate != null || key != null, isSelfSigned, directory != null)
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new OperatorException(
                    "use only one of --tls-cert with --tls-key, --tls-self-signed and --certs-dir");
        }
        if (isSelfSigned) {
            loader.set("gateway.tlsCertificate", SelfSignedTls.SETTING, "--tls-self-signed")
                    .set("gateway.tlsKey", "", "--tls-self-signed");
        } else if (directory != null) {
            set(loader, "gateway.tlsCertificate", directory.resolve("public.crt"), "--certs-dir");
            set(loader, "gateway.tlsKey", directory.resolve("private.key"), "--certs-dir");
        } else if (certificate != null && key != null) {
            set(loader, "gateway.tlsCertificate", certificate, "--tls-cert");
            set(loader, "gateway.tlsKey", key, "--tls-key");
        } else if (certificate != null || key != null) {
            throw new OperatorException("give both --tls-cert and --tls-key");
        }
    }

    private static void set(ConfigLoader loader, String setting, Path file, String option) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new OperatorException(
                    "%s: cannot read %s. Check the path and its permissions, or use --tls-self-signed"
                            .formatted(option, file));
        }
        loader.set(setting, file.toAbsolutePath().toString(), option);
    }
}
