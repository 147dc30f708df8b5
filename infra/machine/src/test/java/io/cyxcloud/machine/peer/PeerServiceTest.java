package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.LinkReport;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.PemFiles;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerServiceTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    private final TestMachine first;
    private final TestMachine second;
    private final TestMachine third;

    PeerServiceTest(@TempDir Path directory) {
        first = new TestMachine(directory.resolve("first"));
        second = new TestMachine(directory.resolve("second"));
        third = new TestMachine(directory.resolve("third"));
    }

    @AfterEach
    void stop() {
        List.of(first, second, third).forEach(TestMachine::close);
    }

    @Test
    void aNewKeyReachesEveryDiskAndAMachineThatWasDown() throws Exception {
        startThree();
        String old = first.keys();
        third.close();
        assertThatThrownBy(() -> first.admin().edit(true, PeerServiceTest::rotate))
                .hasMessageContaining("needs 3 of the 3 machines");
        assertThat(first.keys()).isEqualTo(old);

        first.admin().edit(false, PeerServiceTest::rotate);
        String rotated = first.keys();
        assertThat(rotated).isNotEqualTo(old).isEqualTo(second.keys());
        for (Path disk : List.of(first.disk(1), first.disk(2), second.disk(1), second.disk(2))) {
            assertThat(disk.resolve("cluster/" + SharedState.KEY_FILE)).hasContent(rotated);
        }

        second.close();
        assertThatThrownBy(() -> first.admin().edit(false, PeerServiceTest::rotate))
                .hasMessageContaining("no response from m2, m3");
        assertThat(third.restart().keys()).isEqualTo(rotated).isEqualTo(first.keys());

        RootCredentials root = new RootCredentials("new-access", "new-secret");
        third.service().setRootCredentials(root);
        assertThat(RootCredentials.read(first.run().credentials())).isEqualTo(root);
    }

    @Test
    void probesNameAStoppedMachineUntilItReturns() throws Exception {
        second.join(first.found().invite());
        PeerProbes probes = first.service().probes();
        probes.setVote(() -> LinkReport.Vote.LEADER);
        second.store().updateSelf(self -> self.withDisk(1, disk -> disk.withLogSlot(0)));
        await().atMost(BOUND).until(() -> first.store().current().equals(second.store().current()));
        second.close();
        await().atMost(BOUND)
                .until(
                        probes::ownProblem,
                        Optional.of("machine m2 is unreachable from m1")::equals);
        await().atMost(BOUND).until(probes::lacksQuorum);
        second.restart();
        await().atMost(BOUND)
                .until(() -> first.service().problems().isEmpty() && probes.ownProblem().isEmpty());
        await().atMost(BOUND).until(() -> !probes.lacksQuorum());
    }

    @Test
    void aConcurrentChangeOfTheKeyFileIsNotOverwritten() throws Exception {
        second.join(first.found().invite());
        assertThatThrownBy(() ->
                        first.admin()
                                .edit(
                                        false,
                                        copy -> {
                                            second.admin().edit(false, PeerServiceTest::rotate);
                                            return rotate(copy);
                                        }))
                .hasMessageContaining("changed by another command");
        assertThat(first.keys()).isEqualTo(second.keys());
    }

    @Test
    void aSurvivorCompletesTheChangeThatALostMachineMayHaveCommitted() throws Exception {
        second.join(first.found().invite());
        first.close();
        SharedState state = second.files().ledger().committed().state();
        SharedState proposal = state.edit(state.files(), Map.of(SharedState.KEY_FILE, "new"));
        Ballot ballot =
                new Ballot(second.files().ledger().committed().ballot().sequence() + 1, 99, 1);
        second.files().update(ledger -> ledger.accept(new Revision(ballot, proposal)));
        assertThat(second.keys()).isNotEqualTo("new");

        second.store()
                .update(now -> now.withMachine(1, one -> one.withState(MachineState.REMOVED)));
        assertThat(second.restart().keys()).isEqualTo("new");
        assertThatThrownBy(first::restart).hasMessageContaining("m1, has been removed");
    }

    @Test
    void aRemovedMachineThatRunsIsStopped() throws Exception {
        second.join(first.found().invite());
        await().atMost(BOUND).until(() -> first.store().current().equals(second.store().current()));
        assertThatThrownBy(
                        () -> first.admin().setState(first.store().self(), 1, MachineState.REMOVED))
                .hasMessageContaining("through another machine");

        second.admin().retire(first.store().self(), 2);
        second.admin().leave(first.store().self());
        assertThat(first.departures).containsExactly("disk 2", "machine");
        first.admin().setState(second.store().self(), 1, MachineState.REMOVED);
        assertThat(first.fatal).succeedsWithin(BOUND).asString().contains("has been removed");
        await().atMost(BOUND)
                .until(() -> second.files().ledger().committed().state().removals().contains(1));
        assertThat(second.invite()).isNotEmpty();
        second.close();
        assertThatThrownBy(first::restart).hasMessageContaining("has been removed");
    }

    @Test
    void machinesFindEachOtherAfterTheirAddressesChange() throws Exception {
        startThree();
        third.address = TestMachine.newAddress();
        third.restart();
        awaitAddressesKnown();

        stop();
        List.of(first, second, third).forEach(one -> one.address = TestMachine.newAddress());
        second.peers = List.of(first.address);
        third.peers = List.of(first.address + ":" + TestMachine.PORTS.peer());
        second.restart();
        first.restart();
        third.restart();
        awaitAddressesKnown();
    }

    @Test
    void damagedAndOutdatedCopiesAreReplaced() throws Exception {
        first.found();
        Path ledger = first.disk(1).resolve("cluster/keys/shared.json");
        Path other = first.disk(2).resolve("cluster/keys/shared.json");
        String outdated = Files.readString(ledger);
        first.admin().edit(false, PeerServiceTest::rotate);
        String keys = first.keys();
        String current = Files.readString(ledger);

        for (String wrong : List.of(outdated, current.replace("cyx-kek-1", "cyx-kek-7"), "")) {
            first.close();
            Files.writeString(ledger, wrong);
            Files.writeString(ledger.resolveSibling("master.key"), "garbage");
            assertThat(first.restart().keys()).isEqualTo(keys);
            assertThat(ledger).hasContent(current);
            assertThat(ledger.resolveSibling("master.key")).hasContent(keys);
        }
        assertThat(SharedFiles.isCopy(first.run().keyFile())).isTrue();

        first.close();
        Files.delete(ledger);
        Files.writeString(other, "{}");
        assertThatThrownBy(first::restart).hasMessageContaining("no disk has an intact");
    }

    @Test
    void certificatesAreRenewedBeforeTheyExpire() throws Exception {
        Path pki = first.home;
        CertificateAuthority.create(pki, Clock.systemUTC());
        PeerIdentity broker = new PeerIdentity(PeerRole.BROKER, "m1");
        LocalCertificates now = new LocalCertificates(pki, Clock.systemUTC());
        Path file = now.of(broker).certificate();
        now.setAddress("10.0.0.7");
        X509Certificate issued = PemFiles.readCertificate(file);
        assertThat(issued.getSubjectAlternativeNames().toString()).contains("10.0.0.7");
        now.renew();
        assertThat(PemFiles.readCertificate(file)).isEqualTo(issued);

        new LocalCertificates(pki, Clock.offset(Clock.systemUTC(), Duration.ofDays(800)))
                .of(broker);
        assertThat(PemFiles.readCertificate(file).getNotAfter()).isAfter(issued.getNotAfter());
    }

    private void startThree() throws IOException {
        second.join(first.found().invite());
        third.join(second.invite());
    }

    private void awaitAddressesKnown() {
        List<String> expected = List.of(first.address, second.address, third.address);
        for (TestMachine machine : List.of(first, second, third)) {
            await().atMost(BOUND)
                    .untilAsserted(() ->
                            assertThat(machine.store().current().machines())
                                    .extracting(MachineEntry::address)
                                    .isEqualTo(expected));
        }
    }

    private static KeySet rotate(Path copy) throws IOException {
        return KeyFile.change(
                copy.resolve(SharedState.KEY_FILE), null, keys -> keys.rotate(KeySet.MASTER, 1));
    }
}
