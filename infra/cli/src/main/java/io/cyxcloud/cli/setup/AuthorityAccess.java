package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.keys.KeyAccess;
import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.tls.Pem;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A certificate authority for one command: the one in a directory, or a server cluster's. Changes
 * to a cluster's are committed on its machines before a method returns.
 */
final class AuthorityAccess {
    interface Change<T> {
        T apply(CertificateAuthority authority) throws IOException;
    }

    private record Issued(String certificate, String key, String authority) {}

    private final Path directory;
    private final Optional<LocalServer> server;

    private AuthorityAccess(Path directory, Optional<LocalServer> server) {
        this.directory = directory;
        this.server = server;
    }

    static AuthorityAccess in(Path directory) {
        return new AuthorityAccess(directory, Optional.empty());
    }

    /** Selects the server's authority if there is a server, and otherwise {@code data/pki}. */
    static AuthorityAccess of(Optional<LocalServer> server, Path data) {
        return new AuthorityAccess(
                server.map(one -> one.run().pki()).orElse(data.resolve("pki")), server);
    }

    Path directory() {
        return directory;
    }

    Optional<LocalServer> server() {
        return server;
    }

    /** Opens the authority for reading. */
    CertificateAuthority open() throws IOException {
        return CertificateAuthority.open(directory, Clock.systemUTC());
    }

    <T> T change(Change<T> change) throws IOException {
        if (server.isEmpty()) {
            KeyAccess.requireChangeable(directory.resolve("ca.key"), "--dir");
            return change.apply(open());
        }
        return ServerOptions.admin(server)
                .edit(false, copy -> change.apply(in(copy.resolve("pki")).open()));
    }

    /**
     * Issues a certificate.
     *
     * @param output where to write it with its key and the CA certificate; if null, the authority's
     *     directory, or the working directory for a server's
     */
    TlsFiles issue(PeerIdentity subject, List<String> hosts, @Nullable Path output)
            throws IOException {
        if (server.isEmpty() && output == null) {
            return change(authority -> authority.issue(subject, hosts));
        }
        if (server.isPresent() && subject.name().matches("m\\d+(-d\\d+)?")) {
            throw new OperatorException(
                    "the name " + subject.name() + " is reserved for a machine; choose another");
        }
        Path target = output == null ? Path.of(".") : output;
        TlsFiles files = CertificateAuthority.files(DirectoryTree.absolute(target), subject);
        OutputFiles.prepare(files.key());
        String own = Files.readString(open().files(subject).authority());
        if (Files.exists(files.authority())
                && Collections.disjoint(
                        Pem.blocks(Files.readString(files.authority())), Pem.blocks(own))) {
            throw new OperatorException(
                    files.authority() + " is from another CA; choose another directory with --to");
        }
        Issued issued =
                change(authority -> {
                    TlsFiles written = authority.issue(subject, hosts);
                    return new Issued(
                            Files.readString(written.certificate()),
                            Files.readString(written.key()),
                            own);
                });
        OutputFiles.replace(files.authority(), issued.authority());
        OutputFiles.replace(files.certificate(), issued.certificate());
        OutputFiles.replace(files.key(), issued.key(), DurableFiles.OWNER_ONLY);
        return files;
    }
}
