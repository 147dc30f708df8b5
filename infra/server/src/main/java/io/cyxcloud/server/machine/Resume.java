package io.cyxcloud.server.machine;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.log.ForcedQuorum;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Implements {@code server --resume NAME}: declares disks or machines lost, and forces the log's
 * quorum to the survivor. Names are never reused, so the option acts once even if it stays on the
 * command line. Repeating it after a crash completes it.
 */
final class Resume {
    private static final int CONNECT_TIMEOUT_MS = 3_000;

    private record Loss(String name, int machine, Optional<DiskName> disk) {
        boolean covers(DiskName other) {
            return disk.map(other::equals).orElse(other.machine() == machine);
        }
    }

    private final String name;
    private final List<Loss> losses;

    /** Throws {@link OperatorException} unless given comma-separated machines and disks. */
    Resume(String name) {
        this.name = name;
        this.losses = Stream.of(name.split(",", -1)).map(this::parse).toList();
    }

    private Loss parse(String one) {
        Optional<DiskName> disk = DiskName.parse(one);
        DiskName any =
                disk.or(() -> DiskName.parse(one + "-d1"))
                        .orElseThrow(() ->
                                refuse("expected the lost machine or disk, such as m2 or m1-d2"));
        return new Loss(one, any.machine(), disk);
    }

    /**
     * Must run before the log starts.
     *
     * @throws OperatorException if another machine runs, or acknowledged writes could be lost
     *     without consent; nothing is changed then
     */
    void apply(MachineFiles files, boolean acceptsLoss, Consumer<String> report)
            throws IOException {
        int self = files.roster().identity().number();
        Roster before = files.roster().current();
        List<Disk> disks = files.disks().healthy();
        if (isDeclared(before)) {
            // After a crash between the two steps below, the lost replica still has its vote.
            if (othersMissing(before, self).isEmpty()
                    && ForcedQuorum.voters(before, disks).stream().anyMatch(this::covers)) {
                ResumeFence.force(ForcedQuorum.plan(before, self, disks, acceptsLoss), disks);
            }
            report.accept(
                    "Already resumed without %s; --resume is no longer needed.".formatted(name));
            return;
        }
        for (MachineEntry other : before.members()) {
            if (other.number() != self && responds(other)) {
                throw refuse(
                        "%s is running at %s. Stop it if its data is lost, or start without --resume"
                                .formatted(other.name(), other.address()));
            }
        }
        ForcedQuorum quorum = ForcedQuorum.plan(declare(before, self), self, disks, acceptsLoss);
        var _ = files.roster().update(roster -> declare(roster, self));
        ResumeFence.force(quorum, disks);
        report.accept("Resuming without " + name + ". The removal is permanent.");
    }

    /** Returns whether the roster already has the loss. */
    boolean isDeclared(Roster roster) {
        return losses.stream()
                .allMatch(loss ->
                        entry(roster, loss).state() == MachineState.REMOVED
                                || diskEntry(roster, loss)
                                        .filter(one -> one.state() == DiskState.RETIRED)
                                        .isPresent());
    }

    /**
     * Returns the roster with the loss.
     *
     * @throws OperatorException unless the named machines and disks are all that is missing
     */
    Roster declare(Roster roster, int self) {
        MachineEntry own = roster.machine(self).orElseThrow();
        for (Loss loss : losses) {
            if (loss.disk().isPresent() && loss.machine() != self) {
                throw refuse(
                        "it is a disk of another machine. Name m%d if that is lost"
                                .formatted(loss.machine()));
            }
            if (loss.machine() == self
                    && diskEntry(roster, loss).map(one -> one.state().isWorking()).orElse(true)) {
                throw refuse("it is working. Name the missing machine or disk");
            }
        }
        // Removal is final, so the operator must know everything that is missing.
        List<String> others = othersMissing(roster, self);
        if (!others.isEmpty()) {
            throw refuse(
                    "%s must not be missing too. Bring them back, or name them as well if they are lost for good"
                            .formatted(others));
        }
        if (own.state() == MachineState.DRAINING
                || own.disks().stream().allMatch(one -> one.state() != DiskState.ACTIVE)) {
            throw refuse(
                    "the survivor was being drained, so the log may have continued without it. Bring the other back, or run 'cyxcloud recover --damaged' with all disks");
        }
        Roster next = roster;
        for (Loss loss : losses) {
            MachineEntry machine = entry(next, loss);
            next =
                    next.withMachine(
                            diskEntry(next, loss)
                                    .map(lost ->
                                            machine.withDisk(lost.withState(DiskState.RETIRED)))
                                    .orElseGet(() -> machine.withState(MachineState.REMOVED)));
        }
        return next;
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
        losses.forEach(loss -> missing.remove(loss.name()));
        return missing;
    }

    private boolean covers(DiskName disk) {
        return losses.stream().anyMatch(loss -> loss.covers(disk));
    }

    private MachineEntry entry(Roster roster, Loss loss) {
        return roster.machine(loss.machine())
                .orElseThrow(() -> refuse("the cluster has no such machine"));
    }

    private Optional<DiskEntry> diskEntry(Roster roster, Loss loss) {
        return loss.disk()
                .map(one ->
                        entry(roster, loss)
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
