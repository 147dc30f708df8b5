package io.cyxcloud.infra.doctor;

import io.cyxcloud.infra.config.CyxConfig;
import io.cyxcloud.infra.pki.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks the expiry of the configured certificates and of those in the CA's directory.
 */
public final class CertificateChecks {
    static final Duration LEFT_MIN = Duration.ofDays(30);

    private CertificateChecks() {}

    public static List<Diagnosis> run(CyxConfig config, Instant now) {
        Set<Path> files = new TreeSet<>();
        files.add(config.tls().certificate());
        files.add(config.tls().authority());
        if (!config.gateway().tlsCertificate().isEmpty()) {
            files.add(Path.of(config.gateway().tlsCertificate()));
        }
        files.addAll(beside(config.tls().authority()));
        List<Diagnosis> found = new ArrayList<>();
        Instant first = Instant.MAX;
        for (Path file : files) {
            try {
                X509Certificate certificate = PemFiles.readCertificate(file);
                Instant end = certificate.getNotAfter().toInstant();
                first = end.isBefore(first) ? end : first;
                if (end.isBefore(now.plus(LEFT_MIN))) {
                    found.add(ending(file, end, now));
                }
            } catch (IOException e) {
                found.add(
                        Diagnosis.problem(
                                "certificates",
                                file + " cannot be read",
                                "create it with 'cyxcloud pki issue', or correct tls.* or gateway.tls*"));
            }
        }
        return found.isEmpty()
                ? List.of(
                        Diagnosis.ok(
                                "certificates",
                                files.size() + " are valid, the first expires at " + first))
                : List.copyOf(found);
    }

    static Diagnosis ending(Path file, Instant end, Instant now) {
        String advice = "issue a new one with 'cyxcloud pki issue'; running processes reload the file";
        return end.isBefore(now)
                ? Diagnosis.problem("certificates", file + " expired at " + end, advice)
                : Diagnosis.warning("certificates", file + " expires at " + end, advice);
    }

    private static List<Path> beside(Path authority) {
        Path folder = authority.toAbsolutePath().getParent();
        if (folder == null || !Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".crt")).toList();
        } catch (IOException e) {
            return List.of(); // The configured certificates are still checked.
        }
    }
}
