package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.machine.core.CurrentLog;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemberTest {
    @Test
    void onlyADrainedMemberIsRemovedWithoutLost() {
        Roster roster = machines(3);
        assertThatThrownBy(() -> Member.find(roster, "m4")).hasMessageContaining("no machine");
        Member.find(roster, "m2").checkDrain();
        assertThatThrownBy(() -> Member.find(roster, "m2").checkDrained(_ -> true))
                .hasMessageContaining("not drained");

        Roster draining = roster.withMachine(2, one -> one.withState(MachineState.DRAINING));
        assertThatThrownBy(() -> Member.find(draining, "m2").checkDrained(_ -> true))
                .hasMessageContaining("not drained");
        Roster moved =
                draining.withMachine(
                        2, one -> one.withDisk(1, disk -> disk.withLogSlot(DiskEntry.NO_LOG_SLOT)));
        Member.find(moved, "m2").checkDrained(_ -> true);
        assertThatThrownBy(() -> Member.find(moved, "m2").checkDrained(new DiskId("m2-d1")::equals))
                .hasMessageContaining("not drained");
    }

    @Test
    void onlyADrainCanBeCancelled() {
        Roster roster = machines(3);
        for (String name : List.of("m2", "m2-d1")) {
            assertThatThrownBy(() -> Member.find(roster, name).checkCancel(_ -> false))
                    .hasMessage(name + " is not draining");
            Member.find(roster, name).checkCancel(new DiskId("m2-d1")::equals); // interrupted
        }

        Roster both =
                roster.withMachine(2, one -> one.withState(MachineState.DRAINING))
                        .withMachine(
                                2, one -> one.withDisk(2, d -> d.withState(DiskState.DRAINING)));
        assertThatThrownBy(() -> Member.find(both, "m2-d2").checkCancel(_ -> true))
                .hasMessageContaining("--cancel m2'");
        assertThat(Member.find(both, "m2").draining())
                .map(Member::name)
                .containsExactly("m2", "m2-d2");
    }

    @Test
    void theLastMachineAndTheLastDiskStay() {
        assertThatThrownBy(() -> Member.find(machines(1), "m1").checkDrain())
                .hasMessageContaining("last machine");
        Roster failed = withFailedDisk(machines(3));
        assertThatThrownBy(() -> Member.find(failed, "m1-d2").checkDrain())
                .hasMessageContaining("last disk");
        assertThatThrownBy(() -> Member.find(failed, "m1").checkDrain())
                .hasMessageContaining("remove --lost m1-d1");
    }

    @Test
    void onlyADownMemberIsLostAndOnlyIfTheRestCanContinue() {
        Member third = Member.find(machines(3), "m3");
        third.checkLost(Set.of(1, 2));
        assertThatThrownBy(() -> third.checkLost(Set.of(1, 3))).hasMessageContaining("is working");
        assertThatThrownBy(() -> third.checkLost(Set.of(1))).hasMessageContaining("only 1 of 3");
        assertThatThrownBy(() -> Member.find(machines(2), "m2").checkLost(Set.of(1)))
                .hasMessageContaining("--resume");
        assertThatThrownBy(() ->
                        Member.find(withFailedDisk(machines(1)), "m1-d1").checkLost(Set.of(1)))
                .hasMessageContaining("--resume");
        Member.find(withFailedDisk(machines(3)), "m1-d1").checkLost(Set.of(1));
        Member.find(machines(1).withMachine(joining(2)), "m2").checkLost(Set.of(1));
    }

    private static Roster withFailedDisk(Roster roster) {
        return roster.withMachine(1, one -> one.withDisk(1, d -> d.withState(DiskState.FAILED)));
    }

    /** Each machine has two disks, and a log replica on the first. */
    private static Roster machines(int count) {
        return new Roster(
                UUID.randomUUID(),
                CurrentLog.NONE,
                IntStream.rangeClosed(1, count)
                        .mapToObj(number ->
                                joining(number)
                                        .withDisk(disk(1, 0))
                                        .withDisk(disk(2, DiskEntry.NO_LOG_SLOT)))
                        .toList(),
                RulesRange.SUPPORTED);
    }

    private static MachineEntry joining(int number) {
        return MachineEntry.of(number, UUID.randomUUID(), "10.0.0.1", new PortBlock(7300), 9000);
    }

    private static DiskEntry disk(int number, int logSlot) {
        return new DiskEntry(
                number, UUID.randomUUID(), DiskState.ACTIVE, "", "/d", "/", logSlot, 0, false);
    }
}
