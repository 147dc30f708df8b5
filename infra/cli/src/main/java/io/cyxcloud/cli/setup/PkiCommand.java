package io.cyxcloud.cli.setup;

import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.IssuedCertificate;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Manages the cluster's certificate authority and certificates. */
@Command(
        name = "pki",
        description = "List, issue, renew and revoke certificates, and rotate the CA.",
        footer = "The list shows each certificate's state, expiry, serial number and subject.",
        subcommands = {AnalystCommand.class, RotateCommand.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class PkiCommand implements Callable<Integer> {
    static final String OUTPUT =
            "Output directory (default: the CA directory; for a server's CA, the working directory).";

    @Spec CommandSpec spec;
    @Mixin private AuthorityOptions listed;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    /** Options that select the certificate authority. */
    static final class AuthorityOptions {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                description = "CA directory (default: the local server's CA, or data/pki).")
        @Nullable Path dir;

        @Mixin ServerOptions server = new ServerOptions();

        AuthorityAccess access() {
            return dir == null
                    ? AuthorityAccess.of(server.find(), server.data())
                    : AuthorityAccess.in(dir);
        }
    }

    /** Options that select the subject of a certificate. */
    static final class IdentityOptions {
        @Option(
                names = "--role",
                required = true,
                description = "Process role: ${COMPLETION-CANDIDATES}.")
        PeerRole role;

        @Option(
                names = "--name",
                required = true,
                description = "Process name. For a disk, this is its disk id.")
        String name;

        PeerIdentity identity() {
            return identityOf(role, name);
        }
    }

    @Command(name = "issue", description = "Issue a certificate to a process of the cluster.")
    int issue(
            @Mixin AuthorityOptions authority,
            @Mixin IdentityOptions holder,
            @Option(
                            names = "--host",
                            paramLabel = "HOST",
                            description = "DNS name or IP address of the process. May be repeated.")
                    @Nullable List<String> hosts,
            @Option(names = "--to", paramLabel = "DIR", description = OUTPUT) @Nullable Path output)
            throws IOException {
        List<String> hostNames = hosts == null ? new ArrayList<>() : hosts;
        TlsFiles files = authority.access().issue(holder.identity(), hostNames, output);
        out().println("issued " + files.certificate() + " and " + files.key());
        return 0;
    }

    @Command(
            name = "renew",
            description =
                    "Reissue certificates with new keys into the same files. Running processes"
                            + " reload them automatically.")
    int renew(
            @Mixin AuthorityOptions authority,
            @Option(
                            names = "--role",
                            description =
                                    "Process role: ${COMPLETION-CANDIDATES}. Requires --name.")
                    @Nullable PeerRole role,
            @Option(names = "--name", description = "Process name. Requires --role.")
                    @Nullable String name,
            @Option(
                            names = "--within-days",
                            paramLabel = "N",
                            defaultValue = "30",
                            description =
                                    "Without --name, renew all certificates that expire within this"
                                            + " many days (default: ${DEFAULT-VALUE}).")
                    int withinDays)
            throws IOException {
        Terminal.requireAlone(spec, "--name", "--within-days");
        if (withinDays < 0) {
            throw new OperatorException("--within-days must not be negative");
        }
        AuthorityAccess access = authority.access();
        if (access.server().isPresent()) {
            throw new OperatorException(
                    "servers renew their own certificates; for others, run 'cyxcloud pki issue' again");
        }
        CertificateAuthority opened = access.open();
        List<PeerIdentity> holders;
        if (role != null && name != null) {
            holders = List.of(identityOf(role, name));
        } else if (role == null && name == null) {
            holders = expiring(opened, Duration.ofDays(withinDays));
        } else {
            throw new OperatorException("--role and --name must be used together");
        }
        for (PeerIdentity holder : holders) {
            out().println("renewed " + access.change(ca -> ca.renew(holder)).certificate());
        }
        if (holders.isEmpty()) {
            out().println("no certificate expires within " + Plural.of(withinDays, "day"));
        }
        return 0;
    }

    private static List<PeerIdentity> expiring(CertificateAuthority authority, Duration within)
            throws IOException {
        Map<PeerIdentity, IssuedCertificate> newest = new LinkedHashMap<>();
        authority.issued().forEach(each -> newest.put(each.subject(), each));
        Instant limit = Instant.now().plus(within);
        return newest.values().stream()
                .filter(each -> !each.revoked() && each.notAfter().isBefore(limit))
                .map(IssuedCertificate::subject)
                .toList();
    }

    @Command(
            name = "revoke",
            description =
                    "Revoke all certificates of a process. Every machine that has the new ca.crl"
                            + " next to ca.crt rejects new connections from the process and closes"
                            + " existing ones.")
    int revoke(@Mixin AuthorityOptions authority, @Mixin IdentityOptions holder)
            throws IOException {
        AuthorityAccess access = authority.access();
        int count = access.change(ca -> ca.revoke(holder.identity()));
        String next =
                access.server().isPresent()
                        ? ""
                        : "; copy %s to every machine, next to ca.crt"
                                .formatted(access.directory().resolve("ca.crl"));
        out().println("revoked %d of %s%s".formatted(count, holder.identity(), next));
        return 0;
    }

    /** Lists the issued certificates. */
    @Override
    public Integer call() throws IOException {
        Instant now = Instant.now();
        List<CertificateRow> rows =
                listed.access().open().issued().stream()
                        .map(one -> CertificateRow.of(one, now))
                        .toList();
        if (json) {
            out().print(EventJson.lines(rows));
        } else {
            rows.forEach(row -> out().println(row.text()));
        }
        out().flush();
        return 0;
    }

    /** One line of the listing. */
    private record CertificateRow(String state, Instant notAfter, String serial, String holder) {
        static CertificateRow of(IssuedCertificate issued, Instant now) {
            String state =
                    issued.revoked()
                            ? "revoked"
                            : issued.notAfter().isBefore(now) ? "expired" : "valid";
            return new CertificateRow(
                    state,
                    issued.notAfter(),
                    issued.serial().toString(16),
                    issued.subject().toString());
        }

        String text() {
            return "%-8s %s  %s  %s".formatted(state, notAfter, serial, holder);
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    static PeerIdentity identityOf(PeerRole role, String name) {
        try {
            return new PeerIdentity(role, name);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }
}
