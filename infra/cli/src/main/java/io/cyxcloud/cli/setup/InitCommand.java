package io.cyxcloud.cli.setup;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code cyxcloud init}: generates the files that a cluster's processes need before they first
 * start.
 */
@Command(
        name = "init",
        description = {
            "Generate the secrets for a multi-machine cluster.",
            "Creates the CA, a certificate per process, the root key pair and the master key file.",
            "Existing files are kept, so you can run it again to add processes."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class InitCommand implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "secrets",
            description = "Output directory (default: ${DEFAULT-VALUE}).")
    Path dir;

    @Option(
            names = "--json",
            description = "Print each process's files as one JSON object per line.")
    boolean json;

    @Parameters(
            arity = "0..*",
            paramLabel = "ROLE:NAME",
            description =
                    "Processes to issue certificates for. ROLE is one of 'cyxcloud role', such as broker, disk or gateway, or operator for CLI commands. NAME is the host name; for a disk it is also the disk.id.")
    List<String> processes = new ArrayList<>();

    /**
     * Parses an identity such as {@code disk:dc1-n1}. It is not a converter, because picocli drops
     * a converter's message for an optional parameter.
     */
    private PeerIdentity parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new ParameterException(spec.commandLine(), "'" + text + "': expected ROLE:NAME");
        }
        try {
            return new PeerIdentity(
                    PeerRole.parse(text.substring(0, colon)), text.substring(colon + 1));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private record Issued(String role, String name, String certificate, String key) {
        static Issued of(PeerIdentity identity, TlsFiles files) {
            return new Issued(
                    identity.role().text(),
                    identity.name(),
                    files.certificate().toString(),
                    files.key().toString());
        }

        @Override
        public String toString() {
            return role + " " + name + ": " + certificate;
        }
    }

    private static void requireUsable(PeerIdentity identity, TlsFiles files) {
        try {
            TlsSnapshot tls = TlsSnapshot.read(files);
            tls.certificate().checkValidity();
            if (tls.isRevoked(tls.certificate())
                    || !PeerIdentity.of(tls.certificate()).equals(identity)) {
                throw new CertificateException("it is revoked, or of another CA or process");
            }
        } catch (IOException | CertificateException e) {
            throw new OperatorException(
                    "%s is unusable (%s). For a new one, delete %s and run init again"
                            .formatted(
                                    files.certificate(),
                                    OperatorException.describe(e),
                                    files.key()),
                    e);
        }
    }

    @Override
    public Integer call() throws IOException {
        List<PeerIdentity> identities = processes.stream().map(this::parse).toList();
        PrintWriter out = spec.commandLine().getOut();
        SecretsDirectory secrets = new SecretsDirectory(dir);
        Path pki = secrets.pki();
        Path keys = secrets.keyFile();
        FileOwners.createTrusted(dir, DurableFiles.PRIVATE_DIRECTORY);
        for (Path entry : List.of(pki, keys, secrets.credentials())) {
            FileOwners.requireNoTakeover(entry);
        }
        secrets.requireCompleteIfInUse();
        CertificateAuthority authority;
        try {
            authority = secrets.createMissing(RootCredentials::random);
            var _ = authority.issued(); // checks the record and the revocation list
        } catch (IOException e) {
            throw new OperatorException(OperatorException.describe(e), e);
        }
        try {
            secrets.createKeyFile(Path.of(""));
        } catch (OperatorException e) {
            throw new OperatorException(keys + ": " + e.getMessage(), e);
        }
        for (PeerIdentity identity : identities) {
            TlsFiles files = authority.issueIfAbsent(identity, List.of(identity.name()));
            requireUsable(identity, files);
            Issued issued = Issued.of(identity, files);
            out.println(json ? EventJson.render(issued) : issued);
        }
        if (json) {
            return 0;
        }
        out.printf(
                "copy to every process: its certificate and key, and %s%n", pki.resolve("ca.crt"));
        out.printf(
                "also copy to gateways, workers and consoles: %s and %s%n",
                secrets.credentials(), keys);
        out.printf("also copy to metadata instances: %s%n", keys);
        out.printf(
                "do not deploy %s; store it safely, with a backup of %s%n",
                pki.resolve("ca.key"), keys);
        return 0;
    }
}
