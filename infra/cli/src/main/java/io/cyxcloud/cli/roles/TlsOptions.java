package io.cyxcloud.cli.roles;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.machine.SelfSignedTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

    /**
     * Describes the certificates that MinIO would use and this server does not.
     *
     * @param homes the home directories that MinIO may have had
     */
    List<String> ignoredCertificates(ConfigLoader loader, List<Path> homes) throws IOException {
        List<String> warnings = new ArrayList<>();
        if (directory != null) {
            try (Stream<Path> entries = Files.list(directory)) {
                for (Path entry : entries.sorted().toList()) {
                    String name = String.valueOf(entry.getFileName());
                    if (name.equals("CAs")
                            && !Arrays.equals(entry.toFile().list(), new String[0])) {
                        warnings.add(
                                entry
                                        + " has no effect. Add the authorities of webhooks and identity providers to the JVM's trust store");
                    } else if (!name.startsWith("..") // Kubernetes keeps a secret's files there
                            && mayHaveCertificate(entry)) {
                        warnings.add(entry + " has no effect. Use one certificate for all names");
                    }
                }
            }
        } else if (!loader.isSet("gateway.tlsCertificate")) {
            homes.stream()
                    .distinct()
                    .map(home -> home.resolve(".minio/certs"))
                    .filter(TlsOptions::mayHaveCertificate)
                    .forEach(found ->
                            warnings.add(
                                    "this server uses plain HTTP. For HTTPS with MinIO's certificate, add --certs-dir "
                                            + found));
        }
        return warnings;
    }

    /** Also holds for a directory that only another user may read. */
    private static boolean mayHaveCertificate(Path directory) {
        return Files.isDirectory(directory) && !Files.notExists(directory.resolve("public.crt"));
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
