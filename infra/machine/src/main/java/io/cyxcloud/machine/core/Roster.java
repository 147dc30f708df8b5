package io.cyxcloud.machine.core;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.RulesRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The machines of a cluster. It is kept outside the log, because a machine needs it to find the
 * log. Copies converge through {@link #merge}.
 *
 * @param log never reset, so that a machine which has lost its replicas does not start an empty one
 * @param machines ordered by number, including the removed ones
 * @param rules a copy of the versions that the log needs, which is checked before the log starts
 */
public record Roster(UUID cluster, CurrentLog log, List<MachineEntry> machines, RulesRange rules) {

    private static final int SHORT_ID_LENGTH = 8;

    public Roster {
        requireNonNull(cluster, "cluster");
        requireNonNull(log, "log");
        rules = Objects.requireNonNullElse(rules, RulesRange.of(RulesRange.FIRST));
        machines = machines.stream().sorted(Comparator.comparingInt(MachineEntry::number)).toList();
        if (machines.stream().map(MachineEntry::number).distinct().count() < machines.size()) {
            throw new IllegalArgumentException("a machine number is listed twice");
        }
    }

    /** Returns the roster of a new cluster. */
    public static Roster of(UUID cluster, MachineEntry first) {
        return new Roster(
                cluster,
                CurrentLog.NONE,
                List.of(first),
                RulesRange.of(RulesRange.SUPPORTED.newest()));
    }

    /** Returns the first eight hexadecimal digits of the cluster id. */
    public String shortId() {
        return cluster.toString().substring(0, SHORT_ID_LENGTH);
    }

    /** Returns a machine's stable host name, as in {@code m1.1f0c9a2e.cyxcloud.internal}. */
    public String host(int machine) {
        return "m" + machine + "." + shortId() + DiskEndpoint.MACHINE_DOMAIN;
    }

    /** Returns the machine with a stable host name, even if it is removed. */
    public Optional<MachineEntry> machineOfHost(String host) {
        return machines.stream()
                .filter(machine -> host(machine.number()).equalsIgnoreCase(host))
                .findFirst();
    }

    public Optional<MachineEntry> machine(int number) {
        return machines.stream().filter(machine -> machine.number() == number).findFirst();
    }

    public Optional<MachineEntry> machine(UUID id) {
        return machines.stream().filter(machine -> machine.id().equals(id)).findFirst();
    }

    /** Returns the machines that are not removed. */
    public List<MachineEntry> members() {
        return machines.stream()
                .filter(machine -> machine.state() != MachineState.REMOVED)
                .toList();
    }

    /** Returns the names of the removed machines and of their disks, as in their certificates. */
    public List<String> removedNames() {
        List<String> names = new ArrayList<>();
        for (MachineEntry machine : machines) {
            if (machine.state() == MachineState.REMOVED) {
                names.add(machine.name());
                machine.disks().forEach(disk -> names.add(machine.nameOf(disk).toString()));
            }
        }
        return names;
    }

    /**
     * Describes the member disks of all machines that are out of service.
     *
     * @param problems those of the directories of machine {@code self}; each starts with the path
     */
    public List<String> diskFaults(int self, List<String> problems) {
        List<String> faults = new ArrayList<>();
        for (MachineEntry machine : members()) {
            for (DiskEntry disk : machine.memberDisks()) {
                String prefix = "disk " + machine.nameOf(disk) + " at ";
                Optional<String> problem =
                        problems.stream()
                                .filter(one ->
                                        machine.number() == self
                                                && one.startsWith(disk.path() + " "))
                                .findFirst();
                if (problem.isPresent() || disk.state() == DiskState.FAILED) {
                    faults.add(
                            prefix
                                    + problem.orElse(
                                            "%s is out of service. Mount and list it again. If it is lost, mount an empty disk there, or run 'cyxcloud machine remove --lost %s'"
                                                    .formatted(disk.path(), machine.nameOf(disk))));
                }
            }
        }
        return faults;
    }

    /** Returns {@code host:port} of each member's metadata instance. */
    public List<String> queryEndpoints() {
        return members().stream()
                .map(machine -> host(machine.number()) + ":" + machine.ports().metadata())
                .toList();
    }

    /** Adds a machine, or replaces the one with its number. */
    public Roster withMachine(MachineEntry machine) {
        return new Roster(
                cluster,
                log,
                Stream.concat(
                                machines.stream().filter(one -> one.number() != machine.number()),
                                Stream.of(machine))
                        .toList(),
                rules);
    }

    /** Changes a machine, if there is one with this number. */
    public Roster withMachine(int number, UnaryOperator<MachineEntry> change) {
        return machine(number).map(change).map(this::withMachine).orElse(this);
    }

    /** Returns the roster with a new log, which replaces the present one. */
    public Roster withNewLog(String kafkaClusterId) {
        return new Roster(
                cluster, new CurrentLog(log.number() + 1, kafkaClusterId), machines, rules);
    }

    /** Returns the roster with these rules versions, unless it has later ones. */
    public Roster withRules(RulesRange needed) {
        return new Roster(cluster, log, machines, rules.max(needed));
    }

    /**
     * Combines two copies. The result does not depend on their order.
     *
     * @throws IllegalArgumentException if they belong to different clusters, or give one number to
     *     different machines
     */
    public Roster merge(Roster other) {
        if (!cluster.equals(other.cluster)) {
            throw new IllegalArgumentException(
                    "expected the roster of cluster %s, not of %s"
                            .formatted(cluster, other.cluster));
        }
        Map<Integer, MachineEntry> all = new TreeMap<>();
        Stream.concat(machines.stream(), other.machines.stream())
                .forEach(machine -> all.merge(machine.number(), machine, MachineEntry::merge));
        return new Roster(
                cluster, log.max(other.log), List.copyOf(all.values()), rules.max(other.rules));
    }
}
