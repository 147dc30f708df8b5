package io.cyxcloud.runtime.pki;

import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/**
 * A directory with a cluster's secrets, as {@code server} and {@code init} create them. One process
 * at a time may create files in it.
 */
public record SecretsDirectory(Path root) {
    /** Returns the directory of the {@link CertificateAuthority}. */
    public Path pki() {
        return root.resolve("pki");
    }

    public Path keyFile() {
        return root.resolve("keys").resolve("master.key");
    }

    /** Returns the file of the {@link RootCredentials}. */
    public Path credentials() {
        return root.resolve("credentials");
    }

    /**
     * Throws {@link OperatorException} if a shared secret is missing although a process has a
     * certificate, because a new secret would not match the deployed one.
     */
    public void requireCompleteIfInUse() throws IOException {
        if (!Files.isDirectory(pki())) {
            return;
        }
        try (var certificates = Files.newDirectoryStream(pki(), "*-*.crt")) {
            if (!certificates.iterator().hasNext()) {
                return;
            }
        }
        for (Path file : List.of(pki().resolve("ca.key"), keyFile(), credentials())) {
            if (!Files.exists(file)) {
                throw new OperatorException(
                        file
                                + " is missing, and a new one would not match the cluster's. Put it back, or use another --dir for a new cluster");
            }
        }
    }

    /**
     * Creates the authority and the root credentials unless they exist, and returns the former.
     * Fails if either is damaged.
     */
    public CertificateAuthority createMissing(Supplier<RootCredentials> newCredentials)
            throws IOException {
        CertificateAuthority authority =
                CertificateAuthority.openOrCreate(pki(), Clock.systemUTC());
        if (!Files.exists(credentials())) {
            PemFiles.writePrivate(credentials(), newCredentials.get().text());
        }
        var _ = RootCredentials.read(credentials());
        return authority;
    }

    /**
     * Creates the key file, or checks that the existing one can be opened. Only for a cluster that
     * has no data yet, because a new key could not read it.
     *
     * @param passphrase the file with which to lock the key file; the empty path for none
     */
    public void createKeyFile(Path passphrase) throws IOException {
        var _ = KeySection.open(keyFile(), passphrase);
    }
}
