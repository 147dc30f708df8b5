package io.cyxcloud.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.function.BiFunction;

/** A certificate and its PKCS#8 private key in PEM, issued by a {@link TestAuthority}. */
public record PemPair(X509Certificate certificate, String chainPem, String keyPem) {
    /**
     * Writes {@code endpoint.crt} and {@code endpoint.key}, each atomically.
     *
     * @param files builds the result from the paths of the certificate and the key
     */
    public <T> T write(Path directory, BiFunction<Path, Path, T> files) {
        return files.apply(
                replace(directory.resolve("endpoint.crt"), chainPem),
                replace(directory.resolve("endpoint.key"), keyPem));
    }

    /** Creates or replaces a file atomically, so that a reloading reader never sees part of it. */
    public static Path replace(Path file, String text) {
        try {
            Path draft = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
            return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
