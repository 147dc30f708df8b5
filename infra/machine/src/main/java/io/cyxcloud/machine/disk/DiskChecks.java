package io.cyxcloud.machine.disk;

import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.runtime.error.OperatorException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides whether a list of directories can be one machine's disks. Does no I/O. */
final class DiskChecks {
    private DiskChecks() {}

    /**
     * Throws {@link OperatorException} if the list is too long, or has repeated or nested paths.
     */
    static void requireSeparate(List<Path> paths) {
        if (paths.isEmpty() || paths.size() > PortBlock.DISKS_MAX) {
            throw reject("expected 1 to " + PortBlock.DISKS_MAX + " directories");
        }
        for (int i = 0; i < paths.size(); i++) {
            for (int j = 0; j < paths.size(); j++) {
                if (i != j && paths.get(i).startsWith(paths.get(j))) {
                    throw reject(
                            paths.get(i).equals(paths.get(j))
                                    ? paths.get(i) + " is listed twice"
                                    : "%s is inside %s. List separate directories"
                                            .formatted(paths.get(i), paths.get(j)));
                }
            }
        }
    }

    /**
     * Returns the machine that the formatted directories belong to, if there are any.
     *
     * @throws OperatorException if a directory is foreign, or the disks do not belong together
     */
    static Optional<MachineIdentity> requireOneMachine(Map<Path, Inspection> found) {
        Map<Integer, Disk> disks = new HashMap<>();
        Optional<Disk> first = Optional.empty();
        for (Map.Entry<Path, Inspection> entry : found.entrySet()) {
            if (entry.getValue() instanceof Inspection.Foreign(String reason)) {
                throw reject(entry.getKey() + " " + reason);
            }
            if (entry.getValue() instanceof Inspection.Formatted formatted) {
                Disk disk = new Disk(entry.getKey(), formatted.label());
                first = first.or(() -> Optional.of(disk));
                requireSameMachine(first.get(), disk);
                Disk twin = disks.put(disk.number(), disk);
                if (twin != null) {
                    throw reject(
                            "%s and %s are both disk %s, so one is a copy. List only the original"
                                    .formatted(twin.root(), disk.root(), disk.name()));
                }
            }
        }
        return first.map(disk -> disk.label().machine());
    }

    private static void requireSameMachine(Disk first, Disk other) {
        MachineIdentity expected = first.label().machine();
        MachineIdentity actual = other.label().machine();
        if (!expected.cluster().equals(actual.cluster())) {
            throw reject(
                    "%s and %s belong to different clusters (%s and %s). List the disks of one"
                            .formatted(
                                    first.root(),
                                    other.root(),
                                    expected.cluster(),
                                    actual.cluster()));
        }
        if (!expected.equals(actual)) {
            throw reject(
                    "%s and %s belong to different machines (%s and %s). List the disks of one"
                            .formatted(first.root(), other.root(), expected.name(), actual.name()));
        }
    }

    static OperatorException reject(String reason) {
        return new OperatorException(reason + ". No data was changed");
    }
}
