package io.cyxcloud.server.machine.run;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.core.DiskEntry;
import io.cyxcloud.server.machine.core.DiskName;
import io.cyxcloud.server.machine.core.DiskState;
import io.cyxcloud.server.machine.core.MachineEntry;
import io.cyxcloud.server.machine.core.MachineState;
import io.cyxcloud.server.machine.core.Roster;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.log.ForcedQuorum;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Implements {@code server --resume NAME}: declares one of two disks or machines lost, and forces
 * the log's quorum to the survivor. Names are never reused, so the option acts once even if it
 * stays on the command line. Repeating it after a crash completes it.
 */
final class Resume {
    private static final int CONNECT_TIMEOUT_MS = 3_000;

    private final String name;
    private final int machine;
    private final Optional<DiskName> disk;

    /** Throws {@link OperatorException} unless the name has the form of a machine's or disk's. */
    Resume(String name) {
        this.name = name;
        this.disk = DiskName.parse(name);
        this.machine =
                disk.or(() -> DiskName.parse(name + "-d1"))
                        .orElseThrow(() ->
                                refuse("expected the lost machine or disk, such as m2 or m1-d2"))
                        .machine();
    }

    /**
     * Must run before the log starts.
     *
     * @throws OperatorException if another machine runs, or acknowledged writes could be lost;
     *     nothing is changed then
     */
    void apply(MachineFiles files, Consumer<String> report) throws IOException {
        int self = files.roster().identity().number();
        Roster before = files.roster().current();
        List<Disk> disks = files.disks().healthy();
        if (isDeclared(before)) {
            // After a crash between the two steps below, the lost replica still has its vote.
            if (othersMissing(before, self).isEmpty()
                    && ForcedQuorum.voters(before, disks).stream().anyMatch(this::covers)) {
                ForcedQuorum.plan(before, self, disks).apply();
            }
            report.accept("%s is already removed; --resume is no longer needed.".formatted(name));
            return;
        }
        for (MachineEntry other : before.members()) {
            if (other.number() != self && responds(other)) {
                throw refuse(
                        "%s is running at %s. Stop it if its data is lost, or start without --resume"
                                .formatted(other.name(), other.address()));
            }
        }
        ForcedQuorum quorum = ForcedQuorum.plan(declare(before, self), self, disks);
        var _ = files.roster().update(roster -> declare(roster, self));
        quorum.apply();
        report.accept("Resuming without " + name + ", which is removed for good.");
    }

    /** Returns whether the roster already has the loss. */
    boolean isDeclared(Roster roster) {
        return entry(roster).state() == MachineState.REMOVED
                || diskEntry(roster).filter(one -> one.state() == DiskState.RETIRED).isPresent();
    }

    /**
     * Returns the roster with the loss.
     *
     * @throws OperatorException unless the named machine or disk is all that is missing
     */
    Roster declare(Roster roster, int self) {
        MachineEntry own = roster.machine(self).orElseThrow();
        if (disk.isPresent() && machine != self) {
            throw refuse(
                    "it is a disk of another machine. Name m%d if that is lost".formatted(machine));
        }
        if (machine == self && diskEntry(roster).map(one -> one.state().isWorking()).orElse(true)) {
            throw refuse("it is working. Name the missing machine or disk");
        }
        // Removal is final, and no scheme is certain to survive more than one loss.
        List<String> others = othersMissing(roster, self);
        if (!others.isEmpty()) {
            throw refuse(
                    "%s must not be missing too. Start without --resume, and bring them back or use 'cyxcloud machine remove --lost'"
                            .formatted(others));
        }
        if (own.state() == MachineState.DRAINING
                || own.disks().stream().allMatch(one -> one.state() != DiskState.ACTIVE)) {
            throw refuse(
                    "the survivor was being drained, so the log may have continued without it. Bring the other back, or use 'cyxcloud log recover'");
        }
        return roster.withMachine(
                machine,
                one ->
                        disk.isEmpty()
                                ? one.withState(MachineState.REMOVED)
                                : one.withDisk(
                                        disk.get().disk(),
                                        lost -> lost.withState(DiskState.RETIRED)));
    }

    private List<String> othersMissing(Roster roster, int self) {
        List<String> missing = new ArrayList<>();
        for (MachineEntry member : roster.members()) {
            if (member.number() == self) {
                member.memberDisks().stream()
                        .filter(one -> one.state() == DiskState.FAILED)
                        .forEach(one -> missing.add(member.nameOf(one).toString()));
            } else if (!member.memberDisks().isEmpty()) {
                missing.add(member.name());
            }
        }
        missing.remove(name);
        return missing;
    }

    private boolean covers(DiskName other) {
        return disk.map(other::equals).orElse(other.machine() == machine);
    }

    private MachineEntry entry(Roster roster) {
        return roster.machine(machine).orElseThrow(() -> refuse("the cluster has no such machine"));
    }

    private Optional<DiskEntry> diskEntry(Roster roster) {
        return disk.map(one ->
                entry(roster)
                        .disk(one.disk())
                        .orElseThrow(() -> refuse("the cluster has no such disk")));
    }

    private OperatorException refuse(String reason) {
        return new OperatorException("--resume %s: %s".formatted(name, reason));
    }

    static boolean responds(MachineEntry machine) {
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
