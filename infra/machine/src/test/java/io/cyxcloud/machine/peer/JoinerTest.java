package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.process.SocketDeadlines;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinerTest {
    private final List<TestMachine> machines = new ArrayList<>();
    private final Path directory;

    JoinerTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stop() {
        machines.forEach(TestMachine::close);
    }

    @Test
    void aTokenWorksOnceAndAnInterruptedJoinCanBeRepeated() throws Exception {
        TestMachine first = machine().found();
        String token = first.invite();
        TestMachine second = machine();
        second.crashWhileJoining(token);
        first.restart();

        assertThatThrownBy(() -> machine().join(token)).hasMessageContaining("used by m2");
        second.join(token);
        assertThat(second.store().self().number()).isEqualTo(2);
        assertThat(second.keys()).isEqualTo(first.keys());

        // The machine id is no secret, so it is of no use once the join is complete.
        MachineEntry joined = second.store().self();
        var replay =
                new PeerCall.JoinRequest(
                        JoinToken.parse(token).secret(),
                        new SharedState.Applicant(joined.id(), "10.0.0.1", joined.ports(), 1),
                        RulesRange.SUPPORTED);
        assertThatThrownBy(() -> call(anonymous(token), second, PeerCall.JOIN, replay))
                .hasMessageContaining("already joined");

        Joiner.requireSameCluster(token, first.store().current().cluster());
        Joiner.requireSameCluster("@" + directory.resolve("absent"), UUID.randomUUID());
        assertThatThrownBy(() -> Joiner.requireSameCluster(token, UUID.randomUUID()))
                .hasMessageContaining("left untouched");
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void anotherUserCannotPlantAToken() throws Exception {
        Path file = Files.writeString(directory.resolve("token"), machine().found().invite());
        Files.setAttribute(file, "unix:uid", 65_534);
        assertThatThrownBy(() -> machine().join("@" + file))
                .hasMessageContaining("could replace the files");
    }

    @Test
    void machinesWithTheJoinSecretJoinAtOnceButNotWhileAMemberIsAbsent() throws Exception {
        TestMachine first = withJoinSecret("a").found();
        TestMachine second = withJoinSecret("a", TestMachine.newAddress(), first.address);
        TestMachine third = withJoinSecret("a", first.address);
        second.crashWhileJoining("peers");
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<TestMachine> waiting = threads.submit(() -> third.join("peers"));
            assertThat(second.join("peers").store().self().number()).isEqualTo(2);
            assertThat(waiting.get().keys()).isEqualTo(first.keys());
        }
        assertThat(first.files().ledger().committed().state().invitations()).isEmpty();

        third.close();
        UUID id = UUID.randomUUID();
        assertThatThrownBy(() -> apply(derive(first, first, id), first, id))
                .hasMessageContaining("no response from m3");
        first.admin().setState(first.store().self(), 3, MachineState.REMOVED);
        assertThat(apply(derive(first, first, id), first, id).roster().members())
                .extracting(MachineEntry::number)
                .containsExactly(1, 2, 4);
    }

    @Test
    void bothSidesNeedTheSameJoinSecret() throws Exception {
        TestMachine first = withJoinSecret("a").found();
        UUID id = UUID.randomUUID();
        JoinToken token = derive(first, first, id);
        Ledger before = first.files().ledger();
        assertThatThrownBy(() -> derive(withJoinSecret("b"), first, id))
                .hasMessageContaining("different join secret");
        assertThatThrownBy(() -> apply(token, first, UUID.randomUUID()))
                .hasMessageContaining("unknown");
        assertThatThrownBy(() -> withJoinSecret("a").join("peers"))
                .hasMessageContaining("needs --peer");
        assertThatThrownBy(() -> withJoinSecret("", first.address).join("peers"))
                .hasMessageContaining("32 to");

        first.joinSecretFile = "";
        first.restart();
        assertThatThrownBy(() -> derive(withJoinSecret("a"), first, id))
                .hasMessageContaining("is not set");
        assertThatThrownBy(() -> apply(token, first, id)).hasMessageContaining("unknown");
        assertThat(first.files().ledger()).isEqualTo(before);
    }

    @Test
    void aReleaseWithoutTheClustersRulesIsNotAdmitted() throws Exception {
        TestMachine first = machine().found();
        String token = first.invite();
        var _ = first.store().update(roster -> roster.withRules(RulesRange.of(99)));
        Ledger before = first.files().ledger();
        assertThatThrownBy(() -> machine().join(token)).hasMessageContaining("rules version 99");
        assertThat(first.files().ledger()).isEqualTo(before);
    }

    @Test
    void idleConnectionsDoNotKeepCallersOut() throws Exception {
        TestMachine first = machine().found();
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 130; i++) {
                idle.add(new Socket(first.address, TestMachine.PORTS.peer()));
            }
            assertThat(first.admin().roster().members()).hasSize(1);
        } finally {
            idle.forEach(SocketDeadlines::closeQuietly);
        }
    }

    @Test
    void badTokensAreRejected() throws Exception {
        TestMachine first = machine().found();
        String text = first.invite();
        JoinToken token = JoinToken.parse(text);
        assertThat(token.text()).isEqualTo(text);
        for (int length = 0; length < text.length(); length++) {
            String truncated = text.substring(0, length);
            assertThatThrownBy(() -> JoinToken.parse(truncated))
                    .isInstanceOf(OperatorException.class);
        }

        TestMachine second = machine();
        Ledger before = first.files().ledger();
        var guessed =
                new JoinToken(
                        token.cluster(),
                        token.fingerprint(),
                        JoinToken.newSecret(),
                        token.addresses());
        assertThatThrownBy(() -> second.join(guessed.text())).hasMessageContaining("unknown");
        var foreign =
                new JoinToken(token.cluster(), "00".repeat(32), token.secret(), token.addresses());
        assertThatThrownBy(() -> second.join(foreign.text()))
                .hasMessageContaining("another cluster");

        first.clock = Clock.offset(Clock.systemUTC(), Duration.ofHours(2));
        first.restart();
        assertThatThrownBy(() -> second.join(text)).hasMessageContaining("has expired");
        assertThat(first.files().ledger()).isEqualTo(before);
    }

    @Test
    void concurrentJoinsGetDifferentNumbersAndUseEachTokenOnce() throws Exception {
        TestMachine first = machine().found();
        Path file = directory.resolve("token");
        TestMachine second = machine();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<TestMachine> waiting = threads.submit(() -> second.join("@" + file));
            DurableFiles.replace(file, first.invite() + "\n");
            waiting.get();

            String contested = first.invite();
            List<Future<Integer>> joins = new ArrayList<>();
            for (String token :
                    List.of(
                            through(first, contested),
                            through(second, contested),
                            through(second, second.invite()))) {
                TestMachine joining = machine();
                joins.add(
                        threads.submit(() -> {
                            try {
                                return joining.join(token).store().self().number();
                            } catch (OperatorException e) {
                                assertThat(e).hasMessageContaining("already been used");
                                return 0;
                            }
                        }));
            }
            List<Integer> numbers = new ArrayList<>();
            for (Future<Integer> join : joins) {
                numbers.add(join.get());
            }
            assertThat(numbers).containsExactlyInAnyOrder(0, 3, 4);
        }
    }

    @Test
    void onlyOperatorsAndMachinesAreServed() throws Exception {
        TestMachine first = machine().found();
        PeerClient anonymous = anonymous(first.invite());
        assertThatThrownBy(() -> call(anonymous, first, PeerCall.ROSTER, true))
                .hasMessageContaining("not permitted");

        TlsFiles gateway = first.files().certificate(new PeerIdentity(PeerRole.GATEWAY, "m1"));
        assertThatThrownBy(() -> call(client(gateway), first, PeerCall.ROSTER, true))
                .isInstanceOf(IOException.class);

        // A client that trusts the server, with a machine's name from another CA.
        TlsFiles forged =
                CertificateAuthority.create(directory.resolve("other"), Clock.systemUTC())
                        .issue(PeerSockets.identityOf(1), List.of());
        TlsFiles impostor = new TlsFiles(forged.certificate(), forged.key(), gateway.authority());
        assertThatThrownBy(() -> call(client(impostor), first, PeerCall.ROSTER, true))
                .isInstanceOf(IOException.class);

        PeerIdentity alice = new PeerIdentity(PeerRole.OPERATOR, "alice");
        TlsFiles own = CertificateAuthority.files(directory, alice);
        first.admin()
                .edit(
                        false,
                        copy -> {
                            TlsFiles issued = authority(copy).issue(alice, List.of());
                            Files.copy(issued.authority(), own.authority());
                            Files.copy(issued.certificate(), own.certificate());
                            return Files.copy(issued.key(), own.key());
                        });
        assertThat(call(client(own), first, PeerCall.ROSTER, true))
                .isEqualTo(first.store().current());
        assertThatThrownBy(() -> call(client(own), first, PeerCall.DISMISS, true))
                .hasMessageContaining("not permitted");
        assertThat(first.admin().<Integer>edit(false, copy -> authority(copy).revoke(alice)))
                .isOne();
        assertThatThrownBy(() -> call(client(own), first, PeerCall.ROSTER, true))
                .isInstanceOf(IOException.class);
    }

    private TestMachine machine() {
        machines.add(new TestMachine(directory.resolve("machine" + machines.size())));
        return machines.getLast();
    }

    private TestMachine withJoinSecret(String letter, String... peers) throws IOException {
        TestMachine machine = machine();
        machine.joinSecretFile =
                Files.writeString(directory.resolve("secret" + letter), letter.repeat(32))
                        .toString();
        machine.peers = List.of(peers);
        return machine;
    }

    private static JoinToken derive(TestMachine holder, TestMachine sponsor, UUID id)
            throws IOException {
        return JoinSecret.read(holder.joinSecretFile)
                .orElseThrow()
                .tokenFor(id, List.of(sponsor.target().address()));
    }

    private static PeerCall.Gossip apply(JoinToken token, TestMachine sponsor, UUID id)
            throws IOException {
        var applicant =
                new SharedState.Applicant(id, TestMachine.newAddress(), TestMachine.PORTS, 1);
        return call(
                anonymous(token.text()),
                sponsor,
                PeerCall.JOIN,
                new PeerCall.JoinRequest(token.secret(), applicant, RulesRange.SUPPORTED));
    }

    private static String through(TestMachine sponsor, String text) {
        JoinToken token = JoinToken.parse(text);
        List<InetSocketAddress> only = List.of(sponsor.target().address());
        return new JoinToken(token.cluster(), token.fingerprint(), token.secret(), only).text();
    }

    private static CertificateAuthority authority(Path copy) throws IOException {
        return CertificateAuthority.open(copy.resolve("pki"), Clock.systemUTC());
    }

    private static PeerClient anonymous(String token) {
        return new PeerClient(
                PeerSockets.pinned(JoinToken.parse(token).fingerprint(), PeerSecret.NONE));
    }

    private static PeerClient client(TlsFiles files) {
        return new PeerClient(PeerSockets.of(files, () -> PeerSecret.NONE));
    }

    private static <Q, R> R call(PeerClient client, TestMachine to, PeerCall<Q, R> call, Q request)
            throws IOException {
        return client.call(to.target(), call, request, PeerClient.CLUSTER_WORK);
    }
}
