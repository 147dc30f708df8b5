package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.keys.KeyAccess;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.machine.peer.PeerAdmin;
import io.cyxcloud.machine.peer.SharedAuthority;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.AuthorityRotation;
import io.cyxcloud.runtime.pki.RotationPhase;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Replaces a certificate authority while the cluster runs. */
@Command(
        name = "rotate",
        description = "Replace the certificate authority without downtime.",
        footer = "All machines and disks must be up. If the command is interrupted, run it again.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RotateCommand implements Callable<Integer> {
    /** Roles check their files twice a second, and disks their connections every 1.25 s. */
    private static final Duration RELOAD_TIME = Duration.ofSeconds(2);

    /** Lets shard transfers move to connections with the new certificates. */
    private static final Duration DRAIN_TIME = Duration.ofSeconds(5);

    @Spec private CommandSpec spec;

    @Mixin private PkiCommand.AuthorityOptions selected;

    @Option(
            names = "--phase",
            paramLabel = "PHASE",
            description =
                    "Run only one phase: trust, reissue or retire. After trust, cancel undoes it.")
    private @Nullable RotationPhase only;

    @Option(
            names = "--self-signed",
            description = "Replace the CA of --tls-self-signed instead of the internal one.")
    private boolean isEndpoint;

    @Override
    public Integer call() throws IOException, InterruptedException {
        AuthorityAccess access = selected.access();
        if (access.server().isPresent() || isEndpoint) {
            rotateCluster(access);
        } else {
            KeyAccess.requireChangeable(access.directory().resolve("ca.key"), "--dir");
            var _ = access.open();
            RotationPhase phase = requirePhase("every process");
            report(phase, new AuthorityRotation(access.directory(), Clock.systemUTC()).run(phase));
            print(
                    "copy %s from %s to every process"
                            .formatted(
                                    phase == RotationPhase.REISSUE
                                            ? "its certificate and key, and any ca.crl,"
                                            : "ca.crt",
                                    access.directory()));
        }
        return 0;
    }

    private void rotateCluster(AuthorityAccess access) throws IOException, InterruptedException {
        PeerAdmin admin = ServerOptions.admin(access.server());
        SharedAuthority authority =
                isEndpoint ? SharedAuthority.ENDPOINT : SharedAuthority.INTERNAL;
        RotationPhase phase =
                isEndpoint || only != null
                        ? requirePhase("S3 clients")
                        : admin.lastPhase(authority).next();
        do {
            Duration pause =
                    switch (phase) {
                        case TRUST, CANCEL -> Duration.ZERO;
                        case REISSUE -> RELOAD_TIME;
                        case RETIRE -> DRAIN_TIME;
                    };
            List<PeerIdentity> outdated = admin.rotate(authority, phase, pause);
            if (phase == RotationPhase.RETIRE) {
                Thread.sleep(RELOAD_TIME);
            }
            report(phase, outdated);
            phase = phase.next();
        } while (only == null && phase != RotationPhase.TRUST);
        if (only != RotationPhase.CANCEL) {
            admin.roster()
                    .members()
                    .forEach(one -> print("confirmed by " + one.name() + " at " + one.address()));
        }
        Path file = authority.in(access.server().orElseThrow().run().shared()).resolve("ca.crt");
        print((isEndpoint ? "S3 clients" : "analysts") + " need a copy of " + file);
    }

    private RotationPhase requirePhase(String receivers) {
        if (only == null) {
            throw new OperatorException(
                    "you must copy files to %s between the phases, so run each with --phase: trust, reissue, retire"
                            .formatted(receivers));
        }
        return only;
    }

    private void report(RotationPhase phase, List<PeerIdentity> outdated) {
        print(
                phase
                        + ": "
                        + switch (phase) {
                            case TRUST -> "ca.crt has the old CA and a new one";
                            case REISSUE -> "certificates come from the new CA";
                            case RETIRE -> "ca.crt has only the new CA";
                            case CANCEL -> "ca.crt has only the old CA";
                        });
        if (only != null || phase == RotationPhase.RETIRE) {
            outdated.forEach(holder -> print("issue a new certificate to " + holder));
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
