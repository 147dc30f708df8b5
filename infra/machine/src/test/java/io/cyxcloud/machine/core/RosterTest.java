package io.cyxcloud.machine.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.testkit.Seeds;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RosterTest {
    private static final PortBlock PORTS = new PortBlock(17_000);
    private static final Roster TWO = Roster.of(new UUID(1, 1), machine(1)).withMachine(machine(2));

    private static DiskEntry disk(int number, String path) {
        return new DiskEntry(
                number, new UUID(2, number), DiskState.ACTIVE, "fs", path, "/", -1, 0, false);
    }

    private static MachineEntry machine(int number) {
        return MachineEntry.of(number, new UUID(3, number), "10.0.0." + number, PORTS, 9_000)
                .withDisk(disk(1, "/a"));
    }

    private static Roster changed(Random random) {
        Roster roster = TWO;
        for (int i = random.nextInt(6); i > 0; i--) {
            int number = 1 + random.nextInt(2);
            DiskState diskState =
                    List.of(DiskState.values()).get(random.nextInt(DiskState.values().length));
            MachineState state =
                    List.of(MachineState.values())
                            .get(random.nextInt(MachineState.values().length));
            UnaryOperator<MachineEntry> change =
                    switch (random.nextInt(4)) {
                        case 0 -> entry -> entry.withAddress("10.0.1." + random.nextInt(3));
                        case 1 -> entry -> entry.withState(state);
                        case 2 -> entry -> entry.withDisk(disk(entry.nextDiskNumber(), "/b"));
                        default -> entry -> entry.withDisk(1, disk -> disk.withState(diskState));
                    };
            roster = roster.withMachine(number, change);
        }
        return roster;
    }

    @Test
    void copiesConvergeAndKeepRemovalsAndRetirements() {
        Random random = new Random(Seeds.next());
        for (int i = 0; i < 500; i++) {
            Roster a = changed(random);
            Roster b = changed(random);
            Roster merged = a.merge(b);
            assertThat(b.merge(a)).isEqualTo(merged);
            assertThat(merged.merge(merged)).isEqualTo(merged);
            for (MachineEntry entry : a.machines()) {
                MachineEntry result = merged.machine(entry.number()).orElseThrow();
                if (entry.state() == MachineState.REMOVED) {
                    assertThat(result.state()).isEqualTo(MachineState.REMOVED);
                }
                for (DiskEntry disk : entry.disks()) {
                    DiskState state = result.disk(disk.number()).orElseThrow().state();
                    assertThat(disk.state() != DiskState.RETIRED || state == disk.state()).isTrue();
                }
            }
        }
    }

    @Test
    void aDrainSurvivesConcurrentChangesByTheMachineItself() {
        Roster drained = TWO.withMachine(2, entry -> entry.withState(MachineState.DRAINING));
        Roster moved = TWO.withMachine(2, entry -> entry.withAddress("10.9.9.9"));
        MachineEntry merged = drained.merge(moved).machine(2).orElseThrow();
        assertThat(merged.state()).isEqualTo(MachineState.DRAINING);
        assertThat(merged.address()).isEqualTo("10.9.9.9");
    }

    @Test
    void aNewDiskSkipsNumbersWhosePortIsTaken() {
        MachineEntry entry =
                machine(1).withDisk(disk(PortBlock.DISKS_MAX, "/b").withState(DiskState.RETIRED));
        assertThat(entry.nextDiskNumber()).isEqualTo(PortBlock.DISKS_MAX + 2);
    }

    @Test
    void aRetirementIsPendingUntilTheMapShowsIt() {
        DiskId old = new DiskId("m1-d1");
        DiskId successor = new DiskId("m1-d2");
        Roster replaced =
                TWO.withMachine(
                        1,
                        entry ->
                                entry.withDisk(1, disk -> disk.withState(DiskState.RETIRED))
                                        .withDisk(disk(2, "/a")));
        DiskInfo removed = disk(old, new AdminState(AdminStateKind.REMOVED, 1, 1, 0));
        assertThat(Retirement.pending(TWO, map(disk(old, null)))).isEmpty();
        assertThat(Retirement.pending(replaced, map(disk(old, null))))
                .containsExactly(new Retirement(old, successor));
        assertThat(Retirement.pending(replaced, map(disk(old, null), disk(successor, null))))
                .containsExactly(new Retirement(old, null));
        assertThat(Retirement.pending(replaced, map(removed))).isEmpty();
        assertThat(Retirement.pending(replaced, map())).isEmpty();
        Roster lost = TWO.withMachine(1, entry -> entry.withState(MachineState.REMOVED));
        assertThat(Retirement.pending(lost, map(disk(old, null))))
                .containsExactly(new Retirement(old, null));
    }

    @Test
    void onlyMemberDisksHaveFaults() {
        List<String> problems = List.of("/a hangs");
        assertThat(TWO.diskFaults(1, problems)).containsExactly("disk m1-d1 at /a hangs");
        assertThat(withFirstDisk(DiskState.FAILED).diskFaults(2, List.of()))
                .containsExactly(
                        "disk m1-d1 at /a is out of service. Mount and list it again. If it is lost, mount an empty disk"
                                + " there, or run 'cyxcloud machine remove --lost m1-d1'");
        assertThat(withFirstDisk(DiskState.RETIRED).diskFaults(1, problems)).isEmpty();
    }

    private static Roster withFirstDisk(DiskState state) {
        return TWO.withMachine(1, entry -> entry.withDisk(1, disk -> disk.withState(state)));
    }

    private static DiskInfo disk(DiskId id, @Nullable AdminState state) {
        return new DiskInfo(
                id,
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("host", 1),
                1,
                DiskHealth.FAILED,
                state);
    }

    private static ClusterMap map(DiskInfo... disks) {
        return new ClusterMap(1, List.of(disks));
    }
}
