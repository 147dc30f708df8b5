package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.ReplicaSetting;
import io.cyxcloud.machine.core.CurrentLog;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Creates a cluster's first log replica, and checks that one is left. Blocking. */
final class LogDirectories {
    private LogDirectories() {}

    /**
     * Creates the log on a new cluster's first machine. A lost log is never replaced by an empty
     * one, because every disk's roster records that the cluster has had one.
     *
     * @throws OperatorException if the only machine has no replica left
     */
    static void prepare(DiskSet disks, RosterStore roster) throws IOException {
        if (roster.current().log().equals(CurrentLog.NONE) && roster.identity().number() == 1) {
            createFirst(disks, roster);
        }
        requireReplica(disks, roster);
    }

    /**
     * Formats the only voter of a new cluster. It starts only after the roster has recorded that,
     * and a repeated attempt uses the same disk, so a crash cannot lead to two logs.
     */
    private static void createFirst(DiskSet disks, RosterStore roster) throws IOException {
        Optional<DiskEntry> chosen =
                roster.self().memberDisks().stream()
                        .filter(disk -> disk.logSlot() != DiskEntry.NO_LOG_SLOT)
                        .findFirst();
        Disk disk =
                chosen.isEmpty()
                        ? disks.forMetadata().getFirst()
                        : disks.disk(chosen.get().number())
                                .orElseThrow(() ->
                                        new OperatorException(
                                                "the first start was interrupted, and needs "
                                                        + chosen.get().path()
                                                        + " to continue"));
        int slot = chosen.map(DiskEntry::logSlot).orElse(0);
        roster.updateSelf(self -> self.withDisk(disk.number(), entry -> entry.withLogSlot(slot)));
        if (new BrokerDirectory(disk.log()).nodeId().isEmpty()) {
            formatFirstVoter(disk, slot, roster);
        }
        recordLog(disk, roster);
    }

    /** Replaces the log with an empty one, and sets aside what is left of it. */
    static void createEmpty(DiskSet disks, RosterStore roster) throws IOException {
        for (Disk disk : disks.healthy()) {
            ForeignReplicas.keep(disk);
        }
        Disk first = disks.forMetadata().getFirst();
        roster.updateSelf(self -> {
            MachineEntry next = self;
            for (DiskEntry disk : self.disks()) {
                int slot = disk.number() == first.number() ? 0 : DiskEntry.NO_LOG_SLOT;
                next = next.withDisk(disk.withLogSlot(slot));
            }
            return next;
        });
        formatFirstVoter(first, 0, roster);
        recordLog(first, roster);
    }

    /** Throws OperatorException if no machine can have a replica, instead of waiting for ever. */
    private static void requireReplica(DiskSet disks, RosterStore roster) {
        List<Disk> healthy = disks.healthy();
        if (roster.current().members().size() == 1
                && healthy.stream()
                        .noneMatch(disk -> ForeignReplicas.hasUsable(disk, roster.current()))) {
            throw new OperatorException(
                    "none of the disks has a replica of the log. Add the missing disks to the"
                            + " command, or run 'cyxcloud recover' with all disks");
        }
    }

    /** Throws if the disk has just disappeared, so that its path is not created again. */
    static void requirePresent(Disk disk) throws IOException {
        if (!Files.isDirectory(disk.shared())) {
            throw new IOException(disk + " is missing");
        }
    }

    private static void recordLog(Disk disk, RosterStore roster) throws IOException {
        String id = new BrokerDirectory(disk.log()).clusterId().orElseThrow();
        var _ = roster.update(now -> now.withNewLog(id));
    }

    private static void formatFirstVoter(Disk disk, int slot, RosterStore roster)
            throws IOException {
        MachineEntry self = roster.self();
        new BrokerDirectory(disk.log())
                .formatFirstVoter(
                        BrokerIds.unused(disk.name(), Set.of()).orElseThrow(),
                        new ReplicaSetting.Address(
                                roster.current().host(self.number()),
                                self.ports().logController(slot)));
        LogStamps.write(disk, LogStamps.recorded(roster.current(), disk));
    }
}
