package io.cyxcloud.machine.peer;

import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.config.MachineConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a running machine to the others. It serves the peer API, spreads changes of the roster
 * and the shared files, announces this machine's address and renews its certificates. Thread-safe.
 */
public final class PeerService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);
    private static final Duration RENEWAL_PERIOD = Duration.ofHours(1);

    /** For the address, a removal, and a vote whose proposer has stopped. */
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(5);

    private final MachineConfig config;
    private final RosterStore roster;
    private final SharedFiles files;
    private final Clock clock;
    private final LocalPeer local;
    private final Agreement agreement;
    private final PeerLinks links;
    private final PeerServer server;
    private final PeerProbes probes;
    private final InetSocketAddress listenAddress;
    private final Semaphore wakeups = new Semaphore(0);
    private volatile boolean closed;

    private PeerService(
            MachineConfig config,
            RosterStore roster,
            SharedFiles files,
            Departures departures,
            Clock clock)
            throws IOException {
        this.config = config;
        this.roster = roster;
        this.files = files;
        this.clock = clock;
        requireMember(roster.current(), roster.identity());
        PeerSecret secret = files.peerSecret();
        PeerSockets sockets =
                PeerSockets.of(
                        files.certificate(PeerSockets.identityOf(roster.self().number())),
                        () -> secret.in(roster.current()));
        this.local = new LocalPeer(roster, files, new PeerClient(sockets));
        announceAddress();
        local.updateSelf(files::withSecretId);
        this.agreement = new Agreement(local);
        this.links = new PeerLinks(local, config.peers());
        int port = roster.self().ports().peer();
        this.listenAddress =
                config.address().isEmpty()
                        ? new InetSocketAddress(port)
                        : new InetSocketAddress(OwnAddress.parse(config.address()), port);
        this.probes = new PeerProbes(roster, new PeerClient(sockets));
        List<PeerServer.Route<?, ?>> routes =
                new ArrayList<>(
                        new PeerRoutes(
                                        roster,
                                        local,
                                        agreement,
                                        clock,
                                        JoinSecret.read(config.joinSecretFile()))
                                .all(departures));
        routes.addAll(new PeerReplicas(local).routes());
        routes.add(new PeerServer.Route<>(PeerCall.PROBE, probes::respond));
        routes.add(new PeerServer.Route<>(PeerCall.LISTENS, probes::listens));
        routes.add(new PeerServer.Route<>(PeerCall.CONFIRM, this::confirm));
        this.server =
                new PeerServer(
                        listenAddress,
                        sockets,
                        new RotationGuard(local, sockets, links),
                        number -> isRemoved(roster.current(), number),
                        routes);
    }

    /**
     * Starts the service, and returns once this machine has the newest keys and roster of every
     * machine that responds. Roles must start afterwards.
     *
     * @param fatal receives a message, on any thread, if this machine is removed later
     * @throws OperatorException if this machine has been removed, or its port is in use
     */
    public static PeerService start(
            MachineConfig config,
            RosterStore roster,
            SharedFiles files,
            Departures departures,
            Consumer<String> fatal)
            throws IOException {
        return start(config, roster, files, departures, fatal, Clock.systemUTC());
    }

    /** Starts with the clock by which join tokens and CAs expire. */
    static PeerService start(
            MachineConfig config,
            RosterStore roster,
            SharedFiles files,
            Departures departures,
            Consumer<String> fatal,
            Clock clock)
            throws IOException {
        List<DiskEntry> working =
                roster.self().disks().stream().filter(disk -> disk.state().isWorking()).toList();
        PeerService service = new PeerService(config, roster, files, departures, clock);
        try {
            roster.listen(_ -> service.onChange());
            files.listen(service::onChange);
            service.links.wake();
            service.probes.start(service.listenAddress);
            service.links.awaitFirstAttempts(PeerClient.LOCAL_WORK);
            requireMember(roster.current(), roster.identity());
            service.requireMemberDisks(working);
            service.completePendingVote();
            Thread.ofVirtual().name("peer-maintenance").start(() -> service.maintain(fatal));
            return service;
        } catch (InterruptedException e) {
            service.close();
            throw interrupted();
        } catch (RuntimeException e) {
            service.close();
            throw e;
        }
    }

    /**
     * Changes the root credentials of the cluster, unless they are the same. Gateways and consoles
     * read them when they start.
     *
     * @return whether they have changed
     * @throws OperatorException if too few machines respond
     */
    public boolean setRootCredentials(RootCredentials root) throws IOException {
        Map<String, String> wanted = Map.of(SharedState.CREDENTIALS, root.text());
        if (local.ledger().committed().state().files().entrySet().containsAll(wanted.entrySet())) {
            return false;
        }
        try {
            var _ = agreement.change(state -> state.edit(state.files(), wanted), false);
            return true;
        } catch (IOException e) {
            throw new OperatorException("cannot change the root credentials: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Returns access to the files of the log replica on any disk of the cluster. */
    public ReplicaSource replica(DiskName disk) {
        return new PeerReplicas(local).of(disk);
    }

    /**
     * Names the unreachable machines, failed links, excluded machines and CAs to rotate. Does not
     * block.
     */
    public List<String> problems() {
        List<String> problems = new ArrayList<>(probes.problems());
        SharedState state = local.ledger().committed().state();
        SharedAuthority.INTERNAL.problem(state, clock.instant()).ifPresent(problems::add);
        if (files.certificates().hasEndpoints()) {
            SharedAuthority.ENDPOINT.problem(state, clock.instant()).ifPresent(problems::add);
        }
        return problems;
    }

    /**
     * Returns why the roles must not start yet. A machine that depends on the log of the others may
     * have missed a rotation, and would take a holder of the retired CA key for that log.
     */
    public Optional<String> pending() {
        long all = roster.current().members().stream().mapToLong(PeerService::replicaCount).sum();
        return files.isEncrypted() && !links.hasReached() && 2 * replicaCount(roster.self()) < all
                ? Optional.of("no other machine with the same CA and cluster secret has responded")
                : Optional.empty();
    }

    private static long replicaCount(MachineEntry machine) {
        return machine.memberDisks().stream()
                .filter(disk -> disk.holdsLog() && disk.logStamp() > 0)
                .count();
    }

    /** A disk that starts without the machine's others does not know that it has left. */
    private void requireMemberDisks(List<DiskEntry> working) {
        for (DiskEntry disk : working) {
            if (roster.self().disk(disk.number()).orElseThrow().state() == DiskState.RETIRED) {
                throw new OperatorException(
                        disk.path()
                                + " holds a disk that was removed. Start with the machine's current disks");
            }
        }
    }

    public PeerProbes probes() {
        return probes;
    }

    @Override
    public void close() {
        closed = true;
        probes.close();
        local.close();
        links.close();
        server.close();
        wakeups.release();
    }

    private boolean confirm(String digest) throws IOException {
        if (!SharedAuthority.digest(local.ledger().committed().state().files()).equals(digest)) {
            throw new IOException(
                    "m%d is in another phase of the rotation".formatted(local.number()));
        }
        local.restoreCopies(files);
        // Such a disk would go on trusting the old CA, if the machine started without the others.
        MachineEntry self = roster.self();
        for (DiskEntry disk : self.knownDisks()) {
            if (!files.isCurrentOn(disk.number())) {
                throw new OperatorException(
                        "%1$s cannot store the change, because it is down, full or was replaced. Bring it back, or run 'cyxcloud machine remove --lost %1$s'"
                                .formatted(self.nameOf(disk)));
            }
        }
        return true;
    }

    private void onChange() {
        if (!closed) {
            links.wake();
            wakeups.release();
        }
    }

    private void maintain(Consumer<String> fatal) {
        long renewalNs = System.nanoTime() + RENEWAL_PERIOD.toNanos();
        while (!closed) {
            if (isRemoved(roster.current(), local.number())) {
                fatal.accept(removalMessage(roster.identity()));
                return;
            }
            boolean isWatching =
                    config.address().isEmpty()
                            && (roster.current().members().size() > 1
                                    || !local.ledger().committed().state().invitations().isEmpty());
            Duration pause = isWatching || agreement.isUnsettled() ? CHECK_PERIOD : RENEWAL_PERIOD;
            try {
                boolean isQuiet = !wakeups.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                var _ = wakeups.drainPermits();
                if (closed) {
                    return;
                }
                announceAddress();
                local.updateSelf(files::withSecretId);
                if (isQuiet) {
                    completePendingVote();
                }
                if (System.nanoTime() - renewalNs >= 0) {
                    renewalNs = System.nanoTime() + RENEWAL_PERIOD.toNanos();
                    local.restoreCopies(files);
                }
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                if (!closed) {
                    LOG.warn("failed to update the address or the certificates: {}", e.toString());
                }
            }
        }
    }

    /** Its proposer may have committed it, and used a key in it, just before it stopped. */
    private void completePendingVote() throws InterruptedException {
        if (agreement.isUnsettled()) {
            try {
                var _ = agreement.change(state -> state, false);
            } catch (IOException e) {
                LOG.debug("cannot complete an interrupted change yet", e);
            }
        }
    }

    private void announceAddress() throws IOException {
        MachineEntry self = roster.self();
        String address = OwnAddress.choose(config.address(), roster);
        files.certificates().setAddress(address);
        if (!address.equals(self.address())) {
            LOG.info("this machine's address has changed from {} to {}", self.address(), address);
            local.updateSelf(entry -> entry.withAddress(address));
        }
    }

    /** Throws {@link OperatorException} if a machine has been removed. */
    public static void requireMember(Roster roster, MachineIdentity machine) {
        if (isRemoved(roster, machine.number())) {
            throw new OperatorException(removalMessage(machine));
        }
    }

    private static String removalMessage(MachineIdentity machine) {
        return "this machine, %s, has been removed from the cluster. To use it again, empty its directories and join with a new token"
                .formatted(machine.name());
    }

    private static boolean isRemoved(Roster roster, int number) {
        return roster.machine(number)
                .filter(one -> one.state() == MachineState.REMOVED)
                .isPresent();
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while waiting for other machines");
    }
}
