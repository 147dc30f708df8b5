package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ResumeTest {
    private static final Roster TWO =
            Roster.of(new UUID(0, 0), machine(1, DiskState.ACTIVE))
                    .withMachine(machine(2, DiskState.ACTIVE));

    @Test
    void actsOnceAndSparesAMachineThatJoinsLater() {
        Resume resume = new Resume("m2");
        assertThat(resume.isDeclared(TWO)).isFalse();

        Roster later = resume.declare(TWO, 1).withMachine(machine(3, DiskState.ACTIVE));

        assertThat(later.members()).extracting(MachineEntry::name).containsExactly("m1", "m3");
        assertThat(resume.isDeclared(later)).isTrue();
    }

    @Test
    void retiresAFailedOrReplacedDisk() {
        for (DiskState lost : List.of(DiskState.FAILED, DiskState.REPLACED)) {
            Roster one = Roster.of(new UUID(0, 0), machine(1, DiskState.ACTIVE, lost));
            Resume resume = new Resume("m1-d2");

            assertThat(resume.isDeclared(one)).isFalse();
            assertThat(resume.isDeclared(resume.declare(one, 1))).isTrue();
        }
    }

    @Test
    void retiresSeveralDisks() {
        Roster three =
                Roster.of(
                        new UUID(0, 0),
                        machine(1, DiskState.FAILED, DiskState.FAILED, DiskState.ACTIVE));
        assertThat(
                        new Resume("m1-d1,m1-d2")
                                .declare(three, 1)
                                .machine(1)
                                .orElseThrow()
                                .memberDisks())
                .extracting(DiskEntry::number)
                .containsExactly(3);
        assertRefused("m1-d1,m1-d3", three, "it is working");
    }

    @Test
    void refusesAnythingButTheOnlyLoss() {
        assertRefused("/mnt/d1", TWO, "expected the lost machine");
        assertRefused("m1", TWO, "it is working");
        assertRefused("m1-d1", TWO, "it is working");
        assertRefused("m1-d7", TWO, "no such disk");
        assertRefused("m2-d1", TWO, "Name m2");
        assertRefused("m2", TWO.withMachine(machine(3, DiskState.ACTIVE)), "[m3]");
        assertRefused(
                "m2", TWO.withMachine(machine(1, DiskState.ACTIVE, DiskState.FAILED)), "[m1-d2]");
    }

    @Test
    void refusesASurvivorThatTheLogWasLeaving() {
        assertRefused(
                "m2", TWO.withMachine(1, one -> one.withState(MachineState.DRAINING)), "drained");
        assertRefused(
                "m1-d2",
                Roster.of(new UUID(0, 0), machine(1, DiskState.DRAINING, DiskState.FAILED)),
                "drained");
    }

    private static void assertRefused(String name, Roster roster, String reason) {
        assertThatThrownBy(() -> new Resume(name).declare(roster, 1))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(reason);
    }

    private static MachineEntry machine(int number, DiskState... disks) {
        MachineEntry machine =
                MachineEntry.of(number, new UUID(0, number), "10.0.0.1", new PortBlock(1_000), 80);
        for (DiskState state : disks) {
            int disk = machine.nextDiskNumber();
            machine =
                    machine.withDisk(
                            new DiskEntry(
                                    disk, new UUID(number, disk), state, "", "", "", -1, 0, false));
        }
        return machine;
    }
}
