package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A machine, or one of its disks, that an operator wants to drain or remove. The checks are pure,
 * and throw {@link OperatorException} with the next step to take.
 *
 * @param disk null for the whole machine
 */
record Member(Roster roster, MachineEntry machine, @Nullable DiskEntry disk) {
    /** Looks up a name such as {@code m2} or {@code m2-d1}. */
    static Member find(Roster roster, String name) {
        for (MachineEntry machine : roster.members()) {
            if (machine.name().equals(name)) {
                return new Member(roster, machine, null);
            }
            for (DiskEntry disk : machine.knownDisks()) {
                if (machine.nameOf(disk).toString().equals(name)) {
                    return new Member(roster, machine, disk);
                }
            }
        }
        throw new OperatorException(
                "there is no machine or disk " + name + "; 'cyxcloud machine' shows them");
    }

    String name() {
        return disk == null ? machine.name() : machine.nameOf(disk).toString();
    }

    List<DiskId> diskIds() {
        return disks().stream()
                .filter(one -> !one.metadataOnly())
                .map(one -> machine.nameOf(one).id())
                .toList();
    }

    boolean isDraining() {
        return disk == null
                ? machine.state() == MachineState.DRAINING
                : disk.state() == DiskState.DRAINING;
    }

    /** Returns whether a log replica on its disks still votes or holds partitions. */
    boolean holdsLog() {
        return disks().stream().anyMatch(one -> one.logSlot() != DiskEntry.NO_LOG_SLOT);
    }

    /** Warns of the absent disks that a removed machine could not wipe; empty if there are none. */
    String unwipedDisks() {
        List<String> names =
                machine.knownDisks().stream()
                        .filter(one -> disk == null && !one.state().isWorking())
                        .map(one -> machine.nameOf(one).toString())
                        .toList();
        return names.isEmpty()
                ? ""
                : "Wipe or destroy its absent disks, which may still hold keys and data: "
                        + String.join(", ", names);
    }

    /** Checks all but capacity, which membership checks for each disk. */
    void checkDrain() {
        requireNotLast();
        for (DiskEntry one : disks()) {
            if (!one.state().isWorking()) {
                throw new OperatorException(
                        "%1$s has failed and cannot be drained: bring it back, or run 'cyxcloud machine remove --lost %1$s'"
                                .formatted(machine.nameOf(one)));
            }
        }
    }

    /**
     * Checks that it has a drain to cancel.
     *
     * @param isLeaving selects the disks that the cluster map has as draining or drained
     */
    void checkCancel(Predicate<DiskId> isLeaving) {
        if (disk != null && machine.state() == MachineState.DRAINING) {
            throw new OperatorException(
                    "all of %1$s is draining: run 'cyxcloud machine drain --cancel %1$s'"
                            .formatted(machine.name()));
        }
        if (draining().isEmpty() && diskIds().stream().noneMatch(isLeaving)) {
            throw new OperatorException(name() + " is not draining");
        }
    }

    /** Returns those of itself and its disks that the roster has as draining. */
    List<Member> draining() {
        return Stream.concat(
                        Stream.of(this),
                        disks().stream().map(one -> new Member(roster, machine, one)))
                .distinct()
                .filter(Member::isDraining)
                .toList();
    }

    /**
     * Checks that nothing depends on it any longer.
     *
     * @param isEmpty selects the disks whose shards have all been copied
     */
    void checkDrained(Predicate<DiskId> isEmpty) {
        requireNotLast();
        if (!isDraining() || holdsLog() || !diskIds().stream().allMatch(isEmpty)) {
            checkDrain(); // a failed disk needs other advice
            throw new OperatorException(
                    "%1$s is not drained: run 'cyxcloud machine drain %1$s' until it finishes, or use --lost if it is gone for good"
                            .formatted(name()));
        }
    }

    /**
     * Checks that it is down, and that the other machines can do without it.
     *
     * @param responding the numbers of the machines that respond
     */
    void checkLost(Set<Integer> responding) {
        requireNotLast();
        boolean responds = responding.contains(machine.number());
        if (disk == null ? responds : responds && disk.state().isWorking()) {
            throw new OperatorException(
                    "%1$s is working: run 'cyxcloud machine drain %1$s' instead".formatted(name()));
        }
        if (disk != null && !responds) {
            throw new OperatorException(
                    machine.name() + " does not respond: start it, or remove the whole machine");
        }
        List<MachineEntry> joined =
                roster.members().stream().filter(one -> !one.disks().isEmpty()).toList();
        long diskCount = joined.stream().mapToLong(one -> one.memberDisks().size()).sum();
        if (holdsLog() && (disk == null ? joined.size() : diskCount) == 2) {
            throw new OperatorException(
                    "the log cannot continue without %1$s: restart the surviving server with --resume %1$s instead"
                            .formatted(name()));
        }
        long upCount = joined.stream().filter(one -> responding.contains(one.number())).count();
        if (disk == null && holdsLog() && 2 * upCount <= joined.size()) {
            throw new OperatorException(
                    "only %d of %d machines respond, so this one may be cut off: start or reconnect the others first"
                            .formatted(upCount, joined.size()));
        }
    }

    private List<DiskEntry> disks() {
        return disk == null ? machine.memberDisks() : List.of(disk);
    }

    private void requireNotLast() {
        if (disk == null) {
            if (roster.members().stream().noneMatch(this::canTakeOver)) {
                throw new OperatorException(
                        name() + " is the last machine in service: add another one first");
            }
        } else if ((disk.metadataOnly() ? machine.memberDisks() : machine.shardDisks())
                .stream()
                        .noneMatch(other ->
                                !other.equals(disk) && other.state() == DiskState.ACTIVE)) {
            throw new OperatorException(
                    "%s is the last disk in service on %s: add a disk, or name the machine instead"
                            .formatted(name(), machine.name()));
        }
    }

    private boolean canTakeOver(MachineEntry other) {
        return other.number() != machine.number()
                && other.state() == MachineState.ACTIVE
                && !other.memberDisks().isEmpty();
    }
}
