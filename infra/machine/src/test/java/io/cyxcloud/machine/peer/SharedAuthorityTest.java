package io.cyxcloud.machine.peer;

import static io.cyxcloud.machine.peer.PeerClient.LOCAL_WORK;
import static io.cyxcloud.machine.peer.SharedAuthority.ENDPOINT;
import static io.cyxcloud.machine.peer.SharedAuthority.INTERNAL;
import static io.cyxcloud.runtime.pki.RotationPhase.CANCEL;
import static io.cyxcloud.runtime.pki.RotationPhase.REISSUE;
import static io.cyxcloud.runtime.pki.RotationPhase.RETIRE;
import static io.cyxcloud.runtime.pki.RotationPhase.TRUST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.RotationPhase;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedAuthorityTest {
    private static final ClusterSecret SECRET = new ClusterSecret("s".repeat(32), "", List.of());

    private final Path directory;
    private final TestMachine first;
    private final TestMachine second;
    private final TestMachine third;

    SharedAuthorityTest(@TempDir Path directory) {
        this.directory = directory;
        first = new TestMachine(directory.resolve("first"));
        second = new TestMachine(directory.resolve("second"));
        third = new TestMachine(directory.resolve("third"));
    }

    @AfterEach
    void stop() {
        List.of(first, second, third).forEach(TestMachine::close);
    }

    @Test
    void eachPhaseWaitsForAllMachinesAndAnOldDiskUndoesNone() throws Exception {
        second.join(first.found().invite());
        third.join(first.invite());
        Path ledger = third.disk(1).resolve("cluster/keys/shared.json");
        byte[] stale = Files.readAllBytes(ledger);
        var old = own(first).certificate();
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            third.close();
            assertThatThrownBy(() -> run(phase)).hasMessageContaining("no response from m3. Start");
            third.restart();
            assertThat(first.restart().admin().lastPhase(INTERNAL).next()).isEqualTo(phase);
            run(phase);
        }
        third.close();
        Files.write(ledger, stale);
        for (TestMachine machine : List.of(first, second, third.restart())) {
            assertThat(own(machine).isRevoked(old)).isTrue();
            assertThat(machine.admin().responding(machine.store().current())).hasSize(3);
        }
    }

    @Test
    void eachPhaseWaitsForAllDisksThatAreNotRemoved() throws Exception {
        second.join(first.found().invite());
        Path away = directory.resolve("away");
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            second.close();
            Files.move(second.disk(2), away);
            Files.createFile(second.disk(2));
            second.restart();
            assertThatThrownBy(() -> run(phase)).hasMessageContaining("remove --lost m2-d2");
            assertThat(first.admin().lastPhase(INTERNAL).next()).isEqualTo(phase);
            if (phase == RETIRE) {
                first.admin().setState(second.store().self(), 2, DiskState.RETIRED);
            } else {
                second.close();
                Files.delete(second.disk(2));
                Files.move(away, second.disk(2));
                second.restart();
            }
            run(phase);
        }
    }

    @Test
    void aDiskThatFailsDuringTheLastPhaseIsNamed() throws Exception {
        second.join(first.found().invite());
        run(TRUST);
        run(REISSUE);
        Path keys = second.disk(2).resolve("cluster/keys");
        second.files()
                .listen(() -> {
                    if (!INTERNAL.isRotating(second.files().ledger().accepted().state())
                            && keys.toFile().renameTo(directory.resolve("away").toFile())) {
                        assertThatNoException().isThrownBy(() -> Files.createFile(keys));
                    }
                });
        assertThatThrownBy(() -> run(RETIRE))
                .hasMessageContainingAll("remove --lost m2-d2", "No other step is left");
        assertThatThrownBy(() -> run(TRUST)).hasMessageContaining("remove --lost m2-d2");
    }

    @Test
    void theOldKeyDoesNotFetchTheNewOne() throws Exception {
        second.join(first.found().invite());
        String token = first.invite();
        SharedFiles.write(directory, SharedFiles.read(first.run().shared()));
        CertificateAuthority stolen =
                CertificateAuthority.open(INTERNAL.in(directory), Clock.systemUTC());
        Gossip gossip = new Gossip(first.store().current(), first.files().ledger().committed());
        List<PeerClient> thieves = new ArrayList<>();
        for (int machine : List.of(1, 2, 9)) {
            TlsFiles forged = stolen.issue(PeerSockets.identityOf(machine), List.of());
            thieves.add(
                    new PeerClient(
                            PeerSockets.of(
                                    new TlsFiles(
                                            forged.certificate(),
                                            forged.key(),
                                            first.run().pki().resolve("ca.crt")),
                                    () -> PeerSecret.NONE)));
            thieves.getLast().call(first.target(), PeerCall.EXCHANGE, gossip, LOCAL_WORK);
        }
        for (RotationPhase phase : List.of(TRUST, REISSUE)) {
            run(phase);
            for (PeerClient thief : thieves) {
                assertThatThrownBy(() ->
                                thief.call(first.target(), PeerCall.EXCHANGE, gossip, LOCAL_WORK))
                        .hasMessageContaining("being rotated");
            }
            assertThatThrownBy(first::invite).hasMessageContaining("no machine can join");
        }
        PeerClient thief = thieves.getFirst();
        try (Socket socket = new Socket()) {
            var established = thief.connect(socket, first.target());
            run(RETIRE);
            assertThatThrownBy(() -> thief.exchange(established, PeerCall.EXCHANGE, gossip))
                    .hasMessageContaining("retired");
        }
        assertThatThrownBy(() -> thief.call(first.target(), PeerCall.ROSTER, true, LOCAL_WORK))
                .isInstanceOf(IOException.class);
        assertThat(first.files().ledger().committed().state().invitations()).isEmpty();
        assertThatThrownBy(() -> third.join(token)).hasMessageContaining("create another");
        third.join(first.invite());
    }

    @Test
    void theCaKeyAndAnEarlierSecretGetNothingOnceAllMachinesHaveChanged() throws Exception {
        second.join(first.found().invite());
        String previous = ClusterSecret.UNENCRYPTED;
        for (String next : List.of("a".repeat(32), "b".repeat(32))) {
            PeerSecret leaked = first.files().peerSecret();
            first.secret = new ClusterSecret(next, previous, List.of());
            first.restart();
            for (TestMachine machine : List.of(first, second)) {
                assertThat(machine.admin().lastPhase(INTERNAL)).isEqualTo(RETIRE);
            }
            second.secret = first.secret;
            second.restart();
            for (TestMachine machine : List.of(first, second)) {
                assertThatThrownBy(() ->
                                new PeerClient(forged(leaked))
                                        .call(machine.target(), PeerCall.ROSTER, true, LOCAL_WORK))
                        .hasMessageContaining("cluster secret");
            }
            previous = next;
        }
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            run(phase);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"relay", "reflect", "downgrade"})
    void anInterceptorWithTheCaKeyIsSentNothingAndServedNothing(String attack) throws Exception {
        first.secret = SECRET;
        PeerClient victim = new PeerClient(forged(first.found().files().peerSecret()));
        PeerSockets thief = forged(PeerSecret.NONE);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var trap = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var onward = new Socket()) {
            var target =
                    new PeerClient.Target(
                            (InetSocketAddress) trap.getLocalSocketAddress(), _ -> true);
            var call = threads.submit(() -> victim.call(target, PeerCall.ROSTER, true, LOCAL_WORK));
            try (var front = thief.secure(trap.accept(), false)) {
                var back = new PeerClient(thief).connect(onward, first.target());
                PeerFrame proof = PeerFrame.read(front, 1_000);
                proof.write(back);
                PeerFrame reply = PeerFrame.read(back, 1_000);
                (switch (attack) {
                            case "relay" -> reply;
                            case "reflect" -> proof;
                            default -> PeerFrame.of(PeerSecret.LABEL, "");
                        })
                        .write(front);
                assertThatThrownBy(call::get)
                        .hasCauseInstanceOf(PeerSecret.MismatchException.class);
                assertThatThrownBy(() -> PeerFrame.read(front, 1_000))
                        .isInstanceOf(IOException.class);
                assertThatThrownBy(
                                () -> new PeerClient(thief).exchange(back, PeerCall.ROSTER, true))
                        .hasMessageContaining("no cluster secret");
            }
        }
    }

    @Test
    void aMachineWithOnlyStaleDisksStartsNoRoleAndRefusesTheRetiredKey() throws Exception {
        first.secret = SECRET;
        second.secret = SECRET;
        first.found()
                .store()
                .updateSelf(self -> self.withDisk(1, disk -> disk.withLogSlot(0).withLogStamp(1)));
        assertThat(second.join(first.invite()).service().pending()).isEmpty();
        String ledger = "cluster/keys/shared.json";
        byte[] stale = Files.readAllBytes(second.disk(1).resolve(ledger));
        PeerClient thief = new PeerClient(forged(PeerSecret.NONE));
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            run(phase);
        }
        second.close();
        Files.write(second.disk(1).resolve(ledger), stale);
        Files.write(second.disk(2).resolve(ledger), stale);
        assertThat(second.restart().service().pending()).isPresent();
        assertThatThrownBy(() -> thief.call(second.target(), PeerCall.ROSTER, true, LOCAL_WORK))
                .hasMessageContaining("no cluster secret");
        assertThat(first.restart().service().pending()).as("it has the log").isEmpty();
    }

    @Test
    void anOldCopyOfAllDisksDoesNotStartAfterTheSecretHasChanged() throws Exception {
        first.secret = SECRET;
        first.found().close();
        Map<Path, byte[]> copy = new HashMap<>();
        for (Path disk : List.of(first.disk(1), first.disk(2))) {
            for (String name : List.of("cluster/keys/shared.json", "cluster/roster.json")) {
                copy.put(disk.resolve(name), Files.readAllBytes(disk.resolve(name)));
            }
        }
        String next = "n".repeat(32);
        first.secret = new ClusterSecret(next, "s".repeat(32), List.of());
        first.restart().close();
        first.secret = new ClusterSecret(next, "", List.of());
        first.restart().close();
        for (Map.Entry<Path, byte[]> file : copy.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        assertThatThrownBy(first::restart).hasMessageContaining("wrong cluster secret");
    }

    @Test
    void aDiskLearnsFromAnotherMachineThatItWasRemoved() throws Exception {
        second.join(first.found().invite()).close();
        first.store()
                .update(roster ->
                        roster.withMachine(
                                2,
                                machine ->
                                        machine.withDisk(
                                                1, disk -> disk.withState(DiskState.RETIRED))));
        assertThatThrownBy(second::restart).hasMessageContaining("was removed");
    }

    @Test
    void anExpiredAuthorityStillConnectsTheMachinesAndCanBeRotated() throws Exception {
        CertificateAuthority.create(
                INTERNAL.in(directory),
                Clock.offset(Clock.systemUTC(), Duration.ofDays(-12 * 365)));
        Map<String, String> expired = SharedFiles.read(directory);
        SharedState state = first.found().files().ledger().committed().state();
        first.files()
                .update(_ ->
                        Ledger.of(
                                new Revision(Ballot.FIRST, state.rotate(state.files(), expired))));
        second.join(first.restart().invite());
        assertThat(second.service().problems()).anyMatch(text -> text.contains("pki rotate"));
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            run(phase);
        }
        own(second).authorities().getFirst().checkValidity();
    }

    /** Poses as the first machine, with a copy of its present CA. */
    private PeerSockets forged(PeerSecret secret) throws IOException {
        SharedFiles.write(directory, SharedFiles.read(first.run().shared()));
        return PeerSockets.of(
                CertificateAuthority.open(INTERNAL.in(directory), Clock.systemUTC())
                        .issue(PeerSockets.identityOf(1), List.of()),
                () -> secret);
    }

    @Test
    void aMajorityCancelsForAMachineThatHasMoved() throws Exception {
        second.join(first.found().invite());
        third.join(first.invite());
        run(TRUST);
        third.address = TestMachine.newAddress();
        third.restart();
        assertThatThrownBy(() -> run(REISSUE)).hasMessageContaining("no response from m3");
        run(CANCEL);
        assertThat(own(third.restart()).authorities()).hasSize(1);
    }

    @Test
    void anEditWithTheOldKeyCannotOverlapARotation() throws Exception {
        SharedState before = first.found().files().ledger().committed().state();
        run(TRUST);
        SharedState now = first.files().ledger().committed().state();
        assertThatThrownBy(() -> now.edit(before.files(), Map.of("pki/ca.crl", "list")))
                .hasMessageContaining("changed by another command");
        assertThatThrownBy(() -> now.edit(now.files(), before.files()))
                .hasMessageContaining("pki rotate");
    }

    @Test
    void replacesTheEndpointAuthorityAloneAndReportsWhatIsDue() throws Exception {
        PeerIdentity gateway = new PeerIdentity(PeerRole.GATEWAY, "m1");
        TlsFiles endpoint = first.found().files().endpointCertificate(gateway, List.of("s3.test"));
        var old = TlsSnapshot.read(endpoint).certificate();
        var internal = own(first).certificate();
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            first.admin().rotate(ENDPOINT, phase, Duration.ZERO);
            TlsSnapshot now = TlsSnapshot.read(endpoint);
            assertThat(now.certificate().equals(old)).isEqualTo(phase == TRUST);
            assertThat(now.isRevoked(old)).isEqualTo(phase == RETIRE);
            assertThat(first.service().problems())
                    .hasSize(phase == RETIRE ? 0 : 1)
                    .allMatch(text -> text.contains("--self-signed --phase " + phase.next()));
        }
        assertThat(own(first).certificate()).isEqualTo(internal);

        first.clock = Clock.offset(Clock.systemUTC(), Duration.ofDays(3650 - 179));
        assertThat(first.restart().service().problems())
                .singleElement()
                .asString()
                .contains("CA is valid only until", "pki rotate");
    }

    private void run(RotationPhase phase) throws Exception {
        first.admin().rotate(INTERNAL, phase, Duration.ZERO);
    }

    private static TlsSnapshot own(TestMachine machine) throws IOException {
        return TlsSnapshot.read(
                machine.files()
                        .certificate(PeerSockets.identityOf(machine.store().self().number())));
    }
}
