package io.cyxcloud.machine.peer;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.CheckedJson;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.machine.peer.PeerCall.DiskChange;
import io.cyxcloud.machine.peer.PeerCall.FileEdit;
import io.cyxcloud.machine.peer.PeerCall.MachineChange;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.AuthorityRotation;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.RotationPhase;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.Parallel;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Administers a cluster from a command on one of its machines. Every method throws {@link
 * OperatorException} if the request is rejected or gets no response. Blocking and thread-safe.
 */
public final class PeerAdmin {
    /** Long enough for a machine that has just joined to start, and to take part in votes. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final String AGAIN = "Then run this command again";

    /** Changes shared files in a directory that is laid out like a disk's {@code cluster/}. */
    public interface Edit<T> {
        T apply(Path directory) throws IOException;
    }

    private final RunDirectory run;
    private final ServerInfo server;
    private final MachineEntry self;
    private final PeerClient client;
    private final Duration patience;

    PeerAdmin(RunDirectory run, Duration patience) throws IOException {
        this.run = run;
        this.patience = patience;
        this.server =
                run.serverInfo()
                        .orElseThrow(() ->
                                new OperatorException(
                                        "the server of these disks is not running; start it first"));
        int number = server.machine().number();
        Roster roster = RosterFile.read(run.rosterFile());
        PeerSecret secret =
                CheckedJson.read(run.shared().resolve(PeerSecret.FILE), PeerSecret.class);
        this.self = roster.machine(number).orElseThrow();
        this.client =
                new PeerClient(
                        PeerSockets.of(
                                CertificateAuthority.files(
                                        run.pki(), PeerSockets.identityOf(number)),
                                () -> secret.in(roster)));
    }

    /** Uses the certificate and the address of the server with this run directory. */
    public static PeerAdmin of(RunDirectory run) throws IOException {
        return new PeerAdmin(run, PATIENCE);
    }

    /** Returns the local server's roster. */
    public Roster roster() {
        return call(self, PeerCall.ROSTER, true);
    }

    /** Returns the numbers of the members that respond now. */
    public Set<Integer> responding(Roster roster) {
        return Parallel.map(roster.members(), this::ifResponding).stream()
                .flatMap(Optional::stream)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns a new join token. */
    public String invite(Duration validity) {
        return call(self, PeerCall.INVITE, validity.toMillis());
    }

    /**
     * Changes a machine's state.
     *
     * @param through the machine that records the change and spreads it
     */
    public void setState(MachineEntry through, int machine, MachineState state) {
        var _ = call(through, PeerCall.CHANGE_MACHINE, new MachineChange(machine, state));
    }

    /** Changes a disk's state. Its machine must be running. */
    public void setState(MachineEntry machine, int disk, DiskState state) {
        var _ = call(machine, PeerCall.CHANGE_DISK, new DiskChange(disk, state));
    }

    /** Makes a drained machine stop its roles and delete its metadata. It must be removed next. */
    public void leave(MachineEntry machine) {
        var _ = call(machine, PeerCall.LEAVE, true);
    }

    /** Retires a drained disk, and deletes the metadata and the keys on it. */
    public void retire(MachineEntry machine, int disk) {
        var _ = call(machine, PeerCall.RETIRE, disk);
    }

    /**
     * Runs an edit on a private copy of the shared files, and returns its result once the cluster
     * has committed the changed files.
     *
     * @param everywhere whether all machines must respond, not only a majority
     */
    public <T> T edit(boolean everywhere, Edit<T> edit) throws IOException {
        return commit(PeerCall.EDIT, SharedFiles.read(run.shared()), everywhere, edit);
    }

    /** Returns the last phase of an authority's rotation. All machines must respond. */
    public RotationPhase lastPhase(SharedAuthority authority) throws IOException {
        return authority.lastPhase(settledFiles(true));
    }

    /**
     * Carries out a phase of a rotation. Every machine confirms the one before, and then this one.
     * A majority can cancel.
     *
     * @param pause the time that the roles get to follow the phase before
     * @return see {@link AuthorityRotation#run}
     */
    public List<PeerIdentity> rotate(SharedAuthority authority, RotationPhase phase, Duration pause)
            throws IOException, InterruptedException {
        boolean everywhere = phase != RotationPhase.CANCEL;
        Map<String, String> before = settledFiles(everywhere);
        if (everywhere) {
            confirm(before, AGAIN);
            Thread.sleep(pause);
        }
        List<PeerIdentity> outdated =
                commit(
                        PeerCall.ROTATE,
                        before,
                        everywhere,
                        copy ->
                                new AuthorityRotation(authority.in(copy), Clock.systemUTC())
                                        .run(phase));
        if (everywhere) {
            confirm(
                    SharedFiles.read(run.shared()),
                    phase == RotationPhase.RETIRE
                            ? "Until then, the old CA is retired only elsewhere. No other step is left"
                            : AGAIN);
        }
        return outdated;
    }

    /** An empty edit completes a change that a crash has interrupted. */
    private Map<String, String> settledFiles(boolean everywhere) throws IOException {
        var _ = call(self, PeerCall.EDIT, new FileEdit(Map.of(), Map.of(), everywhere));
        return SharedFiles.read(run.shared());
    }

    private void confirm(Map<String, String> files, String advice) {
        for (MachineEntry machine : roster().members()) {
            try {
                var _ = call(machine, PeerCall.CONFIRM, SharedAuthority.digest(files));
            } catch (OperatorException e) {
                throw new OperatorException(e.getMessage() + ". " + advice, e);
            }
        }
    }

    private <T> T commit(
            PeerCall<FileEdit, Boolean> call,
            Map<String, String> before,
            boolean everywhere,
            Edit<T> edit)
            throws IOException {
        // If this command is killed, the server deletes the copy together with its own keys.
        Path copy =
                Files.createTempDirectory(run.shared(), "edit-", DurableFiles.PRIVATE_DIRECTORY);
        try {
            SharedFiles.write(copy, before);
            T result = edit.apply(copy);
            FileEdit change = new FileEdit(before, SharedFiles.read(copy), everywhere);
            var _ = call(self, call, change);
            return result;
        } finally {
            DirectoryTree.delete(copy);
        }
    }

    private Optional<Integer> ifResponding(MachineEntry machine) {
        try {
            var _ = client.call(target(machine), PeerCall.ROSTER, true, PeerClient.LOCAL_WORK);
            return Optional.of(machine.number());
        } catch (IOException | OperatorException e) {
            return Optional.empty();
        }
    }

    private Target target(MachineEntry machine) {
        return machine.number() == self.number()
                ? Target.at(server.localAddress(), machine)
                : Target.of(machine);
    }

    private <Q, R> R call(MachineEntry machine, PeerCall<Q, R> call, Q request) {
        long endNs = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                return client.call(target(machine), call, request, PeerClient.CLUSTER_WORK);
            } catch (SocketException e) {
                throw new OperatorException(
                        "cannot reach the server of %s at %s (%s); check that it is running"
                                .formatted(machine.name(), target(machine), e.getMessage()),
                        e);
            } catch (IOException e) {
                if (e instanceof PeerClient.RemovedException || System.nanoTime() - endNs >= 0) {
                    throw new OperatorException(String.valueOf(e.getMessage()), e);
                }
            }
            LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
    }
}
