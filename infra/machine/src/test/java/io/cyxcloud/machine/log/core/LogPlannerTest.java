package io.cyxcloud.machine.log.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.testkit.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogPlannerTest {
    private static final int RUNS = Integer.getInteger("runs", 30);

    private final Random random = new Random(Seeds.next());

    @Test
    void growthNeverStopsWrites() {
        for (int run = 0; run < RUNS; run++) {
            LogModel model = new LogModel(random);
            for (int change = 0; change < 8; change++) {
                grow(model);
                for (int round = random.nextInt(8); round > 0; round--) {
                    model.advance(0.6);
                    assertThat(model.acceptsWrites()).as("%s", model.state()).isTrue();
                }
            }
            assertSettles(model);
        }
    }

    @Test
    void theLogFollowsFailuresReplacementsAndDrains() {
        for (int run = 0; run < RUNS; run++) {
            LogModel model = new LogModel(random);
            for (int change = 0; change < 12; change++) {
                List<DiskName> active = activeDisks(model);
                DiskName disk = active.get(random.nextInt(active.size()));
                switch (active.size() < 3 ? 0 : random.nextInt(5)) {
                    case 1 -> {
                        model.setState(disk, DiskState.FAILED);
                        advance(model);
                        model.setState(disk, DiskState.ACTIVE);
                    }
                    case 2 -> {
                        model.setState(disk, DiskState.FAILED);
                        advance(model);
                        model.setState(
                                disk,
                                random.nextBoolean() ? DiskState.REPLACED : DiskState.RETIRED);
                        model.addDisk(disk.machine());
                    }
                    case 3 -> model.setState(disk, DiskState.DRAINING);
                    case 4 -> {
                        if (active.stream().anyMatch(one -> one.machine() != disk.machine())) {
                            setState(model, disk.machine(), MachineState.DRAINING);
                        }
                    }
                    default -> grow(model);
                }
                advance(model);
                assertSettles(model);
            }
        }
    }

    @Test
    void aMachineThatIsDownIsReplacedOnlyAfterAWhileAndByASpare() {
        LogModel model = new LogModel(random);
        model.addMachine();
        model.addMachine();
        model.settle();
        model.machinesDown.add(1);
        model.downMs = LogLayout.REPLACE_AFTER_MS;
        model.settle();
        assertThat(votingMachines(model)).containsExactly(1, 2, 3);

        model.downMs = LogLayout.REPLACE_AFTER_MS - 1;
        model.addMachine();
        model.settle();
        assertThat(votingMachines(model)).containsExactly(1, 2, 3);
        assertThat(model.acceptsWrites()).isTrue();

        model.downMs++;
        model.settle();
        assertThat(votingMachines(model)).containsExactly(2, 3, 4);
    }

    @Test
    void twoMachinesAreBothNeededForAWrite() {
        LogModel model = new LogModel(random);
        model.addDisk(1);
        model.addDisk(model.addMachine());
        model.settle();
        assertThat(votingMachines(model)).containsExactly(1, 1, 2);

        model.machinesDown.add(2);
        model.downMs = LogLayout.REPLACE_AFTER_MS;
        model.settle();
        assertThat(model.acceptsWrites()).isFalse();

        setState(model, 2, MachineState.REMOVED);
        assertSettles(model);
    }

    @Test
    void noWriteStaysOnOneOfTwoMachinesWhileTheOtherReplacesItsReplica() {
        for (int run = 0; run < RUNS; run++) {
            LogModel model = new LogModel(random);
            model.addDisk(1);
            model.addDisk(model.addMachine());
            model.settle();

            model.setState(new DiskName(2, 1), DiskState.FAILED);
            for (int round = 0; round < 30; round++) {
                model.advance(0.5);
                LogState log = model.state();
                assertThat(
                                !model.acceptsWrites()
                                        || log.partitions()
                                                .allMatch(one ->
                                                        LogLayout.machineCount(one.inSync()) == 2))
                        .as("%s", log)
                        .isTrue();
            }

            assertSettles(model);
            assertThat(model.acceptsWrites()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, m1-d4 m1-d1 m1-d2",
        "1, 11, m1-d4 m1-d5 m1-d1",
        "1, 1111, m1-d4 m1-d5 m1-d6",
        "2, 112, m1-d4 m1-d5 m2-d4",
        "3, 222, m2-d4 m1-d1 m3-d1",
        "4, 234, m2-d4 m3-d4 m4-d4"
    })
    void replicasMoveToMetadataDisksWithoutLosingRedundancy(
            int machineCount, String machinesOfNewDisks, String leaderFirst) {
        for (int run = 0; run < RUNS; run++) {
            LogModel model = new LogModel(random);
            for (int i = 0; i < machineCount; i++) {
                int machine = i == 0 ? 1 : model.addMachine();
                model.addDisk(machine);
                model.addDisk(machine);
                assertSettles(model);
            }
            machinesOfNewDisks.chars().forEach(digit -> model.addDisk(digit - '0', true));
            for (int round = 0; round < 50; round++) {
                model.advance(0.6);
                assertThat(model.acceptsWrites()).isTrue();
                assertThat(model.state().voters()).hasSizeGreaterThanOrEqualTo(3);
                assertThat(model.state().partitions())
                        .allMatch(one -> one.inSync().size() >= 3)
                        .allMatch(one ->
                                LogLayout.machineCount(one.inSync()) >= Math.min(3, machineCount));
            }
            assertSettles(model);
            assertThat(LogLayout.assignment(model.state().voters(), 0, model.roster))
                    .map(id -> BrokerIds.disk(id).toString())
                    .containsExactly(leaderFirst.split(" ", -1));
        }
    }

    @Test
    void anEmptiedDiskGetsAnotherBrokerId() {
        DiskName disk = new DiskName(2, 3);
        assertThat(BrokerIds.unused(disk, Set.of())).hasValue(200_030);
        assertThat(BrokerIds.unused(disk, Set.of(200_030))).hasValue(200_031);
        assertThat(BrokerIds.disk(200_031)).isEqualTo(disk);
    }

    private void grow(LogModel model) {
        List<DiskName> active = activeDisks(model);
        if (random.nextInt(3) == 0) {
            model.addMachine();
        } else {
            model.addDisk(
                    active.get(random.nextInt(active.size())).machine(), random.nextInt(3) == 0);
        }
    }

    private void advance(LogModel model) {
        for (int round = random.nextInt(10); round > 0; round--) {
            model.advance(0.6);
        }
    }

    private static void setState(LogModel model, int machine, MachineState state) {
        model.roster = model.roster.withMachine(machine, one -> one.withState(state));
    }

    private static void assertSettles(LogModel model) {
        model.downMs = LogLayout.BROKEN_AFTER_MS;
        model.settle();
        model.downMs = 0;
        LogState log = model.state();
        List<DiskName> active = activeDisks(model);
        int machineCount = (int) active.stream().map(DiskName::machine).distinct().count();
        assertThat(log.voters().stream().map(BrokerIds::disk))
                .hasSize(Math.min(3, active.size()))
                .isSubsetOf(active);
        assertThat(Set.copyOf(votingMachines(model))).hasSize(Math.min(3, machineCount));
        assertThat(log.partitions())
                .allMatch(one -> one.replicas().equals(log.voters()))
                .allMatch(one -> one.inSync().equals(log.voters()));
        assertThat(log.topics().getFirst().minInSync())
                .isEqualTo(Math.min(log.voters().size(), machineCount == 2 ? 3 : 2));
        assertThat(log.brokers().values()).allMatch(LogState.Broker::live);
        for (MachineEntry machine : model.roster.members()) {
            int voterCount = Collections.frequency(votingMachines(model), machine.number());
            boolean isActive = active.stream().anyMatch(one -> one.machine() == machine.number());
            assertThat(
                            machine.disks().stream()
                                    .map(DiskEntry::logSlot)
                                    .filter(slot -> slot != DiskEntry.NO_LOG_SLOT))
                    .as("the slots of %s", machine)
                    .doesNotHaveDuplicates()
                    .hasSize(Math.max(voterCount, isActive ? 1 : 0));
        }
    }

    private static List<DiskName> activeDisks(LogModel model) {
        return model.roster.machines().stream()
                .filter(machine -> machine.state() == MachineState.ACTIVE)
                .flatMap(machine ->
                        machine.disks().stream()
                                .filter(disk -> disk.state() == DiskState.ACTIVE)
                                .map(machine::nameOf))
                .toList();
    }

    private static List<Integer> votingMachines(LogModel model) {
        return model.state().voters().stream().map(BrokerIds::machine).sorted().toList();
    }
}
