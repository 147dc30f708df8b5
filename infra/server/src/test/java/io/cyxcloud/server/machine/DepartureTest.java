package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DepartureTest implements Departure.Parts {
    private final List<String> calls = new ArrayList<>();
    private final Path home;
    private final MachineFiles files;
    private final List<Disk> disks;
    private final Departure departure;

    DepartureTest(@TempDir Path home) throws IOException {
        this.home = home;
        files = TestFiles.open(home, "a", "b");
        disks = files.disks().healthy();
        departure = new Departure(files, calls::add);
        for (Disk disk : disks) {
            TestFiles.write(disk.state().resolve("rows"), "");
        }
    }

    @BeforeEach
    void start() {
        departure.attach(this);
        files.disks().watch(() -> {}, () -> new DiskSet.LogUse(0, Map.of(), Set.of()));
    }

    @AfterEach
    void stop() {
        files.close();
    }

    @Test
    void aDrainedMachineDeletesItsMetadataAndThenItsKeys() throws Exception {
        assertThatThrownBy(departure::leave).hasMessageContaining("m1 is not drained");
        setState(MachineState.DRAINING);
        departure.leave();
        assertThat(calls).containsExactly("stop", "m1-d1", "m1-d2", "forget");
        departure.finish();
        assertThat(disks.getFirst().keyFile()).as("it is still a member").exists();

        setState(MachineState.REMOVED);
        departure.finish();
        files.close();

        assertThatThrownBy(() -> TestFiles.open(home, "a", "b"))
                .hasMessageContaining("m1, has been removed");
        disks.forEach(DepartureTest::assertWiped);
    }

    @Test
    void aMachineThatWasDeclaredLostKeepsEverything() throws Exception {
        setState(MachineState.DRAINING);
        setState(MachineState.REMOVED);
        departure.finish();
        assertThat(disks)
                .allMatch(disk -> Files.exists(disk.keyFile()) && Files.exists(disk.state()));
    }

    @Test
    void aDrainThatIsCancelledTooLateStopsTheServer() throws Exception {
        setState(MachineState.DRAINING);
        departure.leave();
        setState(MachineState.ACTIVE);
        assertThat(calls.getLast()).contains("Start this server again");
    }

    @Test
    void aDrainedDiskIsWipedAndStaysSo() throws Exception {
        changeFirstDisk(disk -> disk.withState(DiskState.DRAINING).withLogSlot(0));
        assertThatThrownBy(() -> departure.retire(1)).hasMessageContaining("m1-d1 is not drained");
        changeFirstDisk(disk -> disk.withLogSlot(DiskEntry.NO_LOG_SLOT));
        departure.retire(1);
        files.close();

        TestFiles.open(home, "a", "b").close();
        assertWiped(disks.getFirst());
        assertThat(disks.getLast().keyFile()).exists();
        assertThatThrownBy(() -> TestFiles.open(home, "a"))
                .hasMessageContaining("have been removed");
    }

    @Test
    void theCertificatesOfARemovedMachineCountAsRevoked() throws Exception {
        TlsFiles own = files.shared().certificate(new PeerIdentity(PeerRole.BROKER, "m1"));
        TlsSnapshot before = TlsSnapshot.read(own);
        MachineEntry other =
                MachineEntry.of(2, UUID.randomUUID(), "127.29.2.2", new PortBlock(1), 80)
                        .withDisk(
                                new DiskEntry(
                                        1,
                                        UUID.randomUUID(),
                                        DiskState.ACTIVE,
                                        "",
                                        "",
                                        "",
                                        0,
                                        0,
                                        false));
        files.roster().update(roster -> roster.withMachine(other.withState(MachineState.REMOVED)));
        assertThat(before.isCurrent()).isFalse();

        TlsSnapshot after = TlsSnapshot.read(own);
        assertThat(after.isRevoked(certificate(PeerRole.BROKER, "m2"))).isTrue();
        assertThat(after.isRevoked(certificate(PeerRole.DISK, "m2-d1"))).isTrue();
        assertThat(after.isRevoked(certificate(PeerRole.BROKER, "m20"))).isFalse();
        files.roster().updateSelf(self -> self.withAddress("127.29.2.3"));
        assertThat(after.isCurrent()).as("no reload without a removal").isTrue();
    }

    @Override
    public void stopRoles() {
        calls.add("stop");
    }

    @Override
    public void release(Disk disk) {
        calls.add(disk.name().toString());
    }

    @Override
    public void forgetInstance() {
        assertThat(disks).noneMatch(disk -> Files.exists(disk.state()));
        calls.add("forget");
    }

    private X509Certificate certificate(PeerRole role, String name) throws IOException {
        return TlsSnapshot.read(files.shared().certificate(new PeerIdentity(role, name)))
                .certificate();
    }

    private void setState(MachineState state) throws IOException {
        files.roster().updateSelf(self -> self.withState(state));
    }

    private void changeFirstDisk(UnaryOperator<DiskEntry> change) throws IOException {
        files.roster().updateSelf(self -> self.withDisk(1, change));
    }

    private static void assertWiped(Disk disk) {
        assertThat(disk.shared().toFile().list()).containsExactly("roster.json");
        assertThat(disk.state()).doesNotExist();
    }
}
