package io.cyxcloud.server.machine;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.RosterCopies;
import io.cyxcloud.machine.log.ForeignReplicas;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether {@code recover} may replace the log of a cluster of servers. A replica that is
 * merely unmounted has later writes than the backup, so every disk with one must be either listed
 * and without it, or declared lost. Blocking.
 */
public final class Recovery {
    /** Exists on each disk from before the new log is created until it is complete. */
    private static final String UNFINISHED = "recovery-unfinished";

    private final List<Disk> listed;
    private final List<String> lost;
    private final boolean isDamaged;

    /**
     * Describes the operator's request.
     *
     * @param listed the disks of any machines
     * @param lost the names of disks and machines
     * @param isDamaged whether the listed disks' replicas may be set aside
     */
    public Recovery(List<Disk> listed, List<String> lost, boolean isDamaged) {
        this.listed = List.copyOf(listed);
        this.lost = List.copyOf(lost);
        this.isDamaged = isDamaged;
    }

    /**
     * Returns the roster with the listed disks' knowledge and the losses. Changes nothing.
     *
     * @throws OperatorException if a replica of the log may still exist
     */
    Roster declare(Roster own, RosterCopies copies) {
        Map<DiskName, Disk> byName = new HashMap<>();
        for (Disk disk : listed) {
            if (!disk.label().machine().cluster().equals(own.cluster())) {
                throw refuse(disk + " belongs to another cluster");
            }
            Disk twin = byName.put(disk.name(), disk);
            if (twin != null) {
                throw refuse(
                        "%s and %s are both disk %s. List it once, and no copy of it"
                                .formatted(twin.root(), disk.root(), disk.name()));
            }
        }
        Roster roster =
                copies
                        .trusted(listed.stream().filter(disk -> !isGone(own, disk.name())).toList())
                        .values()
                        .stream()
                        .reduce(own, Roster::merge);
        for (String name : lost) {
            roster = declare(roster, name);
        }
        for (Disk disk : listed) {
            if (!isDamaged
                    && !isGone(roster, disk.name())
                    && ForeignReplicas.hasCurrent(disk, roster)) {
                throw refuse(
                        "%s is a replica of the log, and may have later writes than the backup. Start the server with all its disks. If the log cannot be saved, add --damaged"
                                .formatted(disk.log()));
            }
        }
        List<String> missing = missingReplicas(roster);
        if (!missing.isEmpty()) {
            throw refuse(
                    "the log has replicas on disks that are not listed, and they may have later writes than the backup. Mount them, and start the server or list them too. If they are gone for good, add '--lost %s'"
                            .formatted(String.join(",", missing)));
        }
        return roster;
    }

    /** Returns the listed disks whose metadata may be used. */
    public List<Disk> members(Roster roster) {
        return listed.stream()
                .filter(disk -> disk.entryIn(roster).isPresent())
                .filter(disk -> !disk.hasLeft(roster) && !isGone(roster, disk.name()))
                .toList();
    }

    /**
     * Returns whether each disk can hold a part of the backup. One that is removed or declared lost
     * cannot, nor can a listed one without shards. Omits replaced disks, of which it is not known.
     */
    public Map<DiskId, Boolean> backupHolders(Roster own, RosterCopies copies) {
        Roster roster = declare(own, copies);
        Map<DiskId, Boolean> holders = new HashMap<>();
        for (MachineEntry machine : roster.machines()) {
            for (DiskEntry disk : machine.disks()) {
                DiskName name = machine.nameOf(disk);
                boolean isGone = isGone(roster, name);
                if (isGone || disk.state().isMember()) {
                    holders.put(name.id(), !isGone && !disk.metadataOnly());
                }
            }
        }
        listed.stream()
                .filter(disk -> Files.notExists(disk.shards(), LinkOption.NOFOLLOW_LINKS))
                .forEach(disk -> holders.put(disk.name().id(), false));
        return holders;
    }

    /** Keeps a server from taking an empty or partial log for the cluster's. */
    static void begin(List<Disk> disks) throws IOException {
        for (Disk disk : disks) {
            DurableFiles.replace(disk.shared().resolve(UNFINISHED), "");
        }
    }

    static void finish(List<Disk> disks) throws IOException {
        for (Disk disk : disks) {
            if (Files.deleteIfExists(disk.shared().resolve(UNFINISHED))) {
                DurableFiles.sync(disk.shared());
            }
        }
    }

    /** Throws {@link OperatorException} if a recovery was interrupted or has failed. */
    static void requireFinished(List<Disk> disks) {
        if (disks.stream().anyMatch(disk -> Files.exists(disk.shared().resolve(UNFINISHED)))) {
            throw new OperatorException(
                    "a recovery of the log has not finished. Delete nothing, and run"
                            + " 'cyxcloud recover --damaged' with all disks");
        }
    }

    /**
     * Throws {@link OperatorException} unless machine {@code self} may replace the log. Changes
     * nothing.
     */
    public void check(Roster roster, RosterCopies copies, int self) {
        var _ = declare(roster, copies);
        for (MachineEntry other : roster.members()) {
            if (other.number() != self && Resume.responds(other)) {
                throw refuse(
                        "%s is running at %s. Stop it first"
                                .formatted(other.name(), other.address()));
            }
        }
    }

    private Roster declare(Roster roster, String name) {
        for (MachineEntry machine : roster.machines()) {
            List<DiskEntry> disks =
                    machine.disks().stream()
                            .filter(disk ->
                                    machine.name().equals(name)
                                            || machine.nameOf(disk).toString().equals(name))
                            .toList();
            if (disks.stream().map(machine::nameOf).anyMatch(this::isListed)) {
                throw refuse(
                        name
                                + " is listed, so it is not lost. To give it up, omit it from the directories");
            }
            if (machine.name().equals(name) || !disks.isEmpty()) {
                return roster.withMachine(without(machine, disks));
            }
        }
        throw refuse("--lost " + name + ": the cluster has no such machine or disk");
    }

    private static MachineEntry without(MachineEntry machine, List<DiskEntry> disks) {
        MachineEntry next = machine;
        for (DiskEntry disk : disks) {
            next = next.withDisk(disk.withState(DiskState.RETIRED));
        }
        return next.memberDisks().isEmpty() ? next.withState(MachineState.REMOVED) : next;
    }

    private List<String> missingReplicas(Roster roster) {
        return roster.machines().stream()
                .flatMap(machine ->
                        machine.disks().stream()
                                .filter(disk -> disk.logSlot() != DiskEntry.NO_LOG_SLOT)
                                .map(machine::nameOf))
                .filter(name -> !isListed(name) && !isGone(roster, name))
                .map(DiskName::toString)
                .toList();
    }

    private boolean isListed(DiskName name) {
        return listed.stream().anyMatch(disk -> disk.name().equals(name));
    }

    private static boolean isGone(Roster roster, DiskName name) {
        return roster.machine(name.machine())
                .filter(machine ->
                        machine.state() == MachineState.REMOVED
                                || machine.disk(name.disk())
                                        .filter(disk -> disk.state() == DiskState.RETIRED)
                                        .isPresent())
                .isPresent();
    }

    private static OperatorException refuse(String reason) {
        return new OperatorException("cannot recover: " + reason + ". No data was changed");
    }
}
