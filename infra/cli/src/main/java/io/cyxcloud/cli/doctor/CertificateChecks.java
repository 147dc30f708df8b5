package io.cyxcloud.cli.doctor;

import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.pki.PemFiles;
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

/** Checks the expiry of the configured certificates and of those in the CA's directory. */
public final class CertificateChecks {
    static final Duration VALIDITY_MIN = Duration.ofDays(30);

    private CertificateChecks() {}

    public static List<Diagnosis> run(CyxConfig config, Instant now) {
        Set<Path> files = new TreeSet<>();
        files.add(config.tls().certificate());
        files.add(config.tls().authority());
        if (!config.gateway().tlsCertificate().isEmpty()) {
            files.add(Path.of(config.gateway().tlsCertificate()));
        }
        files.addAll(siblingCertificates(config.tls().authority()));
        List<Diagnosis> found = new ArrayList<>();
        Instant earliestExpiry = Instant.MAX;
        for (Path file : files) {
            try {
                X509Certificate certificate = PemFiles.readCertificate(file);
                Instant expiry = certificate.getNotAfter().toInstant();
                earliestExpiry = expiry.isBefore(earliestExpiry) ? expiry : earliestExpiry;
                if (expiry.isBefore(now.plus(VALIDITY_MIN))) {
                    found.add(expiring(file, expiry, now));
                }
            } catch (IOException e) {
                found.add(
                        Diagnosis.problem(
                                "certificates",
                                file + " cannot be read",
                                "create it with 'cyxcloud pki issue', or correct tls.* or"
                                        + " gateway.tls*"));
            }
        }
        return found.isEmpty()
                ? List.of(
                        Diagnosis.ok(
                                "certificates",
                                files.size()
                                        + " are valid, the first expires at "
                                        + earliestExpiry))
                : List.copyOf(found);
    }

    static Diagnosis expiring(Path file, Instant expiry, Instant now) {
        String advice =
                file.endsWith("ca.crt")
                        ? "replace it with 'cyxcloud pki rotate'"
                        : "issue a new one with 'cyxcloud pki issue'; running processes reload the file";
        return expiry.isBefore(now)
                ? Diagnosis.problem("certificates", file + " expired at " + expiry, advice)
                : Diagnosis.warning("certificates", file + " expires at " + expiry, advice);
    }

    private static List<Path> siblingCertificates(Path authority) {
        Path directory = authority.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".crt")).toList();
        } catch (IOException e) {
            return List.of(); // The configured certificates are still checked.
        }
    }
}
