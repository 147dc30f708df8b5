package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.peer.PeerCall.DiskChange;
import io.cyxcloud.machine.peer.PeerCall.FileEdit;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.PeerCall.JoinRequest;
import io.cyxcloud.machine.peer.PeerCall.MachineChange;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.PeerServer.Route;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.machine.peer.core.SharedState.Applicant;
import io.cyxcloud.machine.peer.core.SharedState.Invitation;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the operations of the peer API. Blocking and thread-safe. */
final class PeerRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRoutes.class);
    private static final Duration VALIDITY_MAX = Duration.ofDays(7);

    private final RosterStore roster;
    private final LocalPeer local;
    private final Agreement agreement;
    private final Clock clock;
    private final Optional<JoinSecret> joinSecret;

    PeerRoutes(
            RosterStore roster,
            LocalPeer local,
            Agreement agreement,
            Clock clock,
            Optional<JoinSecret> joinSecret) {
        this.roster = roster;
        this.local = local;
        this.agreement = agreement;
        this.clock = clock;
        this.joinSecret = joinSecret;
    }

    List<Route<?, ?>> all(Departures departures) {
        return List.of(
                new Route<>(PeerCall.INTRODUCE, this::introduce),
                new Route<>(PeerCall.JOIN, this::join),
                new Route<>(PeerCall.ROSTER, _ -> roster.current()),
                new Route<>(PeerCall.INVITE, this::invite),
                new Route<>(PeerCall.EDIT, this::edit),
                new Route<>(PeerCall.ROTATE, this::rotate),
                new Route<>(PeerCall.CHANGE_MACHINE, this::changeMachine),
                new Route<>(PeerCall.CHANGE_DISK, this::changeDisk),
                new Route<>(
                        PeerCall.LEAVE,
                        _ -> {
                            departures.leave();
                            return true;
                        }),
                new Route<>(
                        PeerCall.RETIRE,
                        disk -> {
                            departures.retire(disk);
                            return true;
                        }),
                new Route<>(PeerCall.EXCHANGE, local::merge),
                new Route<>(PeerCall.VOTE, local::vote),
                new Route<>(
                        PeerCall.DISMISS,
                        _ -> {
                            local.markRemoved();
                            return true;
                        }));
    }

    private String invite(long validMs) throws IOException, InterruptedException {
        if (validMs < 1 || validMs > VALIDITY_MAX.toMillis()) {
            throw new OperatorException("a join token can be valid for 1s to 7d");
        }
        String secret = JoinToken.newSecret();
        Invitation invitation = new Invitation(JoinToken.digest(secret), clock.millis() + validMs);
        SharedState state = agreement.change(now -> withInvitation(now, invitation), false);
        List<InetSocketAddress> addresses =
                roster.current().members().stream()
                        .sorted(Comparator.comparing(one -> one.number() != local.number()))
                        .limit(JoinToken.ADDRESSES_MAX)
                        .map(machine -> Target.of(machine).address())
                        .toList();
        return new JoinToken(roster.current().cluster(), fingerprint(state), secret, addresses)
                .text();
    }

    private SharedState withInvitation(SharedState state, Invitation invitation) {
        if (SharedAuthority.INTERNAL.isRotating(state)) {
            throw new OperatorException(
                    "no machine can join while the CA is being rotated; finish with 'cyxcloud pki rotate'");
        }
        return state.invite(invitation, clock.millis());
    }

    private PeerCall.Introduction introduce(UUID challenge) throws IOException {
        return joinSecret
                .orElseThrow(() -> new OperatorException("machine.joinSecretFile is not set there"))
                .introduce(
                        challenge,
                        roster.current().cluster(),
                        fingerprint(local.ledger().committed().state()));
    }

    private Gossip join(JoinRequest request) throws IOException, InterruptedException {
        String digest = JoinToken.digest(request.secret());
        Applicant applicant = request.applicant();
        var _ = OwnAddress.parse(applicant.address());
        request.supported()
                .refusal("the cluster", roster.current().rules())
                .ifPresent(reason -> {
                    throw new OperatorException(reason);
                });
        UUID cluster = roster.current().cluster();
        boolean isUnattended =
                joinSecret
                        .filter(own -> own.admits(request.secret(), cluster, applicant.id()))
                        .isPresent();
        UnaryOperator<SharedState> admit =
                state -> {
                    boolean invites =
                            isUnattended
                                    && state.admissions().stream()
                                            .noneMatch(one -> one.digest().equals(digest));
                    return (invites
                                    ? withInvitation(state, new Invitation(digest, Long.MAX_VALUE))
                                    : state)
                            .admit(digest, applicant, roster.current(), clock.millis());
                };
        // A caller without a valid secret must not cause a vote. A repeated join needs none, and
        // could not get a majority without the joining machine itself.
        SharedState known = local.ledger().committed().state();
        boolean isNew = !admit.apply(known).equals(known);

        if (isNew) {
            // An absent member may be this applicant without its disks. An operator must decide.
            var _ = agreement.change(admit, isUnattended);
            LOG.info("admitted a machine at {}", applicant.address());
        }
        return local.gossip();
    }

    private boolean edit(FileEdit edit) throws IOException, InterruptedException {
        var _ = agreement.change(now -> now.edit(edit.before(), edit.after()), edit.everywhere());
        return true;
    }

    private boolean rotate(FileEdit edit) throws IOException, InterruptedException {
        var _ = agreement.change(now -> now.rotate(edit.before(), edit.after()), edit.everywhere());
        return true;
    }

    private boolean changeMachine(MachineChange change) throws IOException {
        if (change.state() == MachineState.REMOVED && change.machine() == local.number()) {
            // It would stop before the others had heard of it.
            throw new OperatorException("a machine must be removed through another machine");
        }
        var _ =
                roster.update(now ->
                        now.withMachine(change.machine(), one -> one.withState(change.state())));
        return true;
    }

    private boolean changeDisk(DiskChange change) throws IOException {
        roster.updateSelf(self ->
                self.withDisk(
                        change.disk(),
                        disk -> {
                            if (change.state() != DiskState.RETIRED && !disk.state().isWorking()) {
                                throw new OperatorException(self.nameOf(disk) + " is not working");
                            }
                            return disk.withState(change.state());
                        }));
        return true;
    }

    private static String fingerprint(SharedState state) throws IOException {
        try {
            return JoinToken.fingerprint(SharedAuthority.INTERNAL.newest(state));
        } catch (CertificateException e) {
            throw new IOException("the CA certificate is unusable", e);
        }
    }
}
