package io.cyxcloud.server.machine.run;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.core.DiskEntry;
import io.cyxcloud.server.machine.core.DiskState;
import io.cyxcloud.server.machine.core.MachineEntry;
import io.cyxcloud.server.machine.core.MachineState;
import io.cyxcloud.server.machine.core.Roster;
import io.cyxcloud.server.machine.log.ForcedQuorum;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Implements {@code server --resume}: declares the missing one of two disks or machines lost, and
 * forces the log's quorum to the survivor. Repeating it after a crash is safe.
 */
final class Resume {
    private static final int CONNECT_TIMEOUT_MS = 3_000;

    private Resume() {}

    /**
     * Must run before the log starts.
     *
     * @throws OperatorException if another machine runs, or acknowledged writes could be lost;
     *     nothing is changed then
     */
    static void apply(MachineFiles files, Consumer<String> report) throws IOException {
        int self = files.roster().identity().number();
        Roster before = files.roster().current();
        for (MachineEntry other : before.members()) {
            if (other.number() != self && responds(other)) {
                throw new OperatorException(
                        ("--resume is for the last machine of a cluster, but %s is running at %s."
                                        + " Start without --resume, and use 'cyxcloud machine remove"
                                        + " --lost' for what is lost")
                                .formatted(other.name(), other.address()));
            }
        }
        requireOneLoss(before, self);
        ForcedQuorum quorum =
                ForcedQuorum.plan(withoutMissing(before, self), self, files.disks().healthy());
        var _ = files.roster().update(roster -> withoutMissing(roster, self));
        quorum.apply();
        report.accept(
                "Resuming with the disks of %s only. Do not use --resume for later starts."
                        .formatted(files.roster().identity().name()));
    }

    /** Removal is final, and no scheme is certain to survive more than one loss. */
    private static void requireOneLoss(Roster roster, int self) {
        List<String> missing = new ArrayList<>();
        for (MachineEntry machine : roster.members()) {
            if (machine.number() == self) {
                machine.memberDisks().stream()
                        .filter(disk -> disk.state() == DiskState.FAILED)
                        .forEach(disk -> missing.add(machine.nameOf(disk).toString()));
            } else if (!machine.memberDisks().isEmpty()) {
                missing.add(machine.name());
            }
        }
        if (missing.size() > 1) {
            throw new OperatorException(
                    ("--resume declares one disk or machine lost, but several are missing: %s."
                                    + " Start without --resume, and bring them back or use"
                                    + " 'cyxcloud machine remove --lost'")
                            .formatted(missing));
        }
    }

    /** Removes the other machines, and retires this machine's failed disks. */
    private static Roster withoutMissing(Roster roster, int self) {
        Roster next = roster;
        for (MachineEntry machine : roster.members()) {
            MachineEntry changed = machine;
            if (machine.number() != self) {
                changed = machine.withState(MachineState.REMOVED);
            } else {
                for (DiskEntry disk : machine.disks()) {
                    if (disk.state() == DiskState.FAILED) {
                        changed = changed.withDisk(disk.withState(DiskState.RETIRED));
                    }
                }
            }
            next = next.withMachine(changed);
        }
        return next;
    }

    private static boolean responds(MachineEntry machine) {
        try (Socket probe = new Socket()) {
            probe.connect(
                    new InetSocketAddress(machine.address(), machine.ports().peer()),
                    CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
