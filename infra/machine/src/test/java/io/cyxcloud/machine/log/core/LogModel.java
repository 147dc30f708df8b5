package io.cyxcloud.machine.log.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Machines and a Kafka with one topic that follow both planners, making random partial progress. It
 * asserts that no step endangers the quorum or a record.
 */
final class LogModel {
    private static final class Partition {
        final Set<Integer> replicas = new TreeSet<>();
        final Set<Integer> inSync = new TreeSet<>();
        final Set<Integer> adding = new TreeSet<>();
        final Set<Integer> removing = new TreeSet<>();
    }

    final Set<Integer> machinesDown = new HashSet<>();
    Roster roster = Roster.of(new UUID(1, 1), machine(1));
    long downMs;

    private final Random random;
    private final Map<DiskName, Integer> formatted = new HashMap<>();
    private final Map<Integer, Boolean> registered = new TreeMap<>();
    private final Set<Integer> voters = new TreeSet<>();
    private final List<Partition> partitions = List.of(new Partition(), new Partition());
    private int minInSync = 1;

    /** Starts with one machine that has one disk. */
    LogModel(Random random) {
        this.random = random;
        addDisk(1);
        roster = roster.withMachine(1, one -> one.withDisk(1, disk -> disk.withLogSlot(0)));
        int first = BrokerIds.unused(new DiskName(1, 1), Set.of()).orElseThrow();
        formatted.put(new DiskName(1, 1), first);
        registered.put(first, true);
        voters.add(first);
        for (Partition partition : partitions) {
            partition.replicas.add(first);
            partition.inSync.add(first);
        }
    }

    int addMachine() {
        int number = roster.machines().size() + 1;
        roster = roster.withMachine(machine(number));
        addDisk(number);
        return number;
    }

    void addDisk(int machine) {
        addDisk(machine, false);
    }

    void addDisk(int machine, boolean metadataOnly) {
        roster =
                roster.withMachine(
                        machine,
                        one -> {
                            int number = one.nextDiskNumber();
                            UUID id = new UUID(machine, number);
                            return one.withDisk(
                                    new DiskEntry(
                                            number,
                                            id,
                                            DiskState.ACTIVE,
                                            "fs" + number,
                                            "",
                                            "",
                                            -1,
                                            0,
                                            metadataOnly));
                        });
    }

    void setState(DiskName disk, DiskState state) {
        roster =
                roster.withMachine(
                        disk.machine(),
                        one -> one.withDisk(disk.disk(), entry -> entry.withState(state)));
    }

    LogState state() {
        Map<Integer, LogState.Broker> brokers = new HashMap<>();
        registered.forEach(
                (id, live) -> brokers.put(id, new LogState.Broker(live, live ? 0 : downMs)));
        List<LogState.Partition> all = new ArrayList<>();
        for (Partition one : partitions) {
            all.add(
                    new LogState.Partition(
                            all.size(),
                            true,
                            Set.copyOf(one.replicas),
                            Set.copyOf(one.inSync),
                            Set.copyOf(one.adding),
                            Set.copyOf(one.removing)));
        }
        return new LogState(brokers, voters, List.of(new LogState.Topic("t", minInSync, all)));
    }

    boolean acceptsWrites() {
        return partitions.stream()
                .allMatch(one -> one.inSync.size() >= Math.min(minInSync, one.replicas.size()));
    }

    /** Runs until nothing changes any more. */
    void settle() {
        for (int round = 0; round < 100; round++) {
            List<Object> before = List.of(roster, state(), Map.copyOf(formatted));
            advance(1);
            if (before.equals(List.of(roster, state(), formatted))) {
                assertThat(LogPlanner.plan(state(), roster)).isEmpty();
                return;
            }
        }
        throw new AssertionError("no end: " + state() + " " + roster);
    }

    /** Lets each pending action happen with a probability. */
    void advance(double chance) {
        runReplicas(chance);
        for (LogStep step : LogPlanner.plan(state(), roster)) {
            if (random.nextDouble() < chance) {
                apply(step);
            }
        }
        for (MachineEntry machine : roster.members()) {
            if (!machinesDown.contains(machine.number()) && random.nextDouble() < chance) {
                planSlots(machine);
            }
        }
    }

    private void runReplicas(double chance) {
        Set<Integer> running = new TreeSet<>();
        for (MachineEntry machine : roster.members()) {
            for (DiskEntry disk : machine.disks()) {
                if (disk.state().isWorking()
                        && disk.logSlot() != DiskEntry.NO_LOG_SLOT
                        && !machinesDown.contains(machine.number())) {
                    running.add(
                            formatted.computeIfAbsent(
                                    machine.nameOf(disk),
                                    name ->
                                            BrokerIds.unused(name, registered.keySet())
                                                    .orElseThrow()));
                }
            }
        }
        registered.replaceAll((id, live) -> live && running.contains(id));
        running.stream()
                .filter(_ -> random.nextDouble() < chance)
                .forEach(id -> registered.put(id, true));
        LogState state = state();
        for (Partition partition : partitions) {
            partition.inSync.removeIf(id -> !state.isLive(id));
            assertThat(partition.inSync).as("replicas with all records").isNotEmpty();
            partition.replicas.stream()
                    .filter(id -> state.isLive(id) && random.nextDouble() < chance)
                    .forEach(partition.inSync::add);
            completeReassignment(partition);
        }
        assertThat(2 * voters.stream().filter(state::isLive).count())
                .as("a majority of %s", voters)
                .isGreaterThan(voters.size());
    }

    private void planSlots(MachineEntry machine) {
        Set<Integer> working =
                machine.disks().stream()
                        .filter(disk -> disk.state().isWorking())
                        .map(DiskEntry::number)
                        .collect(Collectors.toSet());
        LogState state = state();
        boolean hasReplica =
                registered.keySet().stream()
                        .anyMatch(id ->
                                state.isLive(id) && BrokerIds.machine(id) == machine.number());
        SlotPlanner.Plan plan =
                SlotPlanner.plan(
                        roster,
                        machine.number(),
                        new SlotPlanner.Local(working, Set.of(), Set.of()),
                        hasReplica ? Optional.of(state) : Optional.empty());
        plan.changes()
                .forEach((number, slot) -> {
                    Integer id = formatted.get(new DiskName(machine.number(), number));
                    assertThat(id != null && state.isInUse(id))
                            .as("the slot of %s changes", id)
                            .isFalse();
                    roster =
                            roster.withMachine(
                                    machine.number(),
                                    one -> one.withDisk(number, disk -> disk.withLogSlot(slot)));
                });
        for (int number : plan.obsolete()) {
            Integer id = formatted.remove(new DiskName(machine.number(), number));
            assertThat(id != null && registered.containsKey(id)).as("%s is deleted", id).isFalse();
        }
    }

    private void apply(LogStep step) {
        switch (step) {
            case LogStep.SetMinInSync set -> minInSync = set.count();
            case LogStep.Reassign move -> {
                Partition partition = partitions.get(move.partition());
                assertThat(registered.keySet()).containsAll(move.replicas());
                Set<Integer> next = Set.copyOf(move.replicas());
                partition.adding.addAll(LogState.without(next, partition.replicas));
                partition.removing.addAll(LogState.without(partition.replicas, next));
                partition.replicas.addAll(next);
                completeReassignment(partition);
            }
            case LogStep.CancelReassignment cancel -> {
                Partition partition = partitions.get(cancel.partition());
                endReassignment(partition, partition.adding);
            }
            case LogStep.AddVoter(int id) -> {
                assertThat(partitions).allMatch(one -> one.inSync.contains(id));
                voters.add(id);
            }
            case LogStep.RemoveVoter(int id) -> voters.remove(id);
            case LogStep.Unregister(int id) -> {
                assertThat(state().isInUse(id) || state().isLive(id)).isFalse();
                registered.remove(id);
            }
        }
    }

    private static void completeReassignment(Partition partition) {
        if (partition.inSync.containsAll(
                LogState.without(partition.replicas, partition.removing))) {
            endReassignment(partition, partition.removing);
        }
    }

    private static void endReassignment(Partition partition, Set<Integer> dropped) {
        partition.replicas.removeAll(dropped);
        partition.inSync.removeAll(dropped);
        partition.adding.clear();
        partition.removing.clear();
    }

    private static MachineEntry machine(int number) {
        return MachineEntry.of(number, new UUID(0, number), "10.0.0.1", new PortBlock(1_000), 80);
    }
}
