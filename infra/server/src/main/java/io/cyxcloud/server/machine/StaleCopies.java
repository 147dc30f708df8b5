package io.cyxcloud.server.machine;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the log replicas and state stores that a purge would miss, because nothing runs on them any
 * more. They are deleted soon after their disk works again, unless they are under another name.
 * Blocking.
 */
final class StaleCopies {
    private StaleCopies() {}

    /**
     * Describes a disk of this machine that may have such a copy.
     *
     * @param logDisks the disks whose log replica is serving
     */
    static Optional<String> find(
            MachineEntry machine,
            List<Disk> working,
            Set<Disk> logDisks,
            Optional<Disk> stateDisk) {
        for (Disk disk : working) {
            if (!logDisks.contains(disk) && !Files.notExists(disk.log())) {
                return Optional.of(disk.name() + " has a log replica that is not running");
            }
            if (!stateDisk.equals(Optional.of(disk)) && !StateDisk.isDiscarded(disk)) {
                return Optional.of(disk.name() + " has unused state stores");
            }
            for (Path stray : disk.strays()) {
                if (mayHoldData(stray)) {
                    return Optional.of(
                            "%s is not used, and may hold purged data. Delete it".formatted(stray));
                }
            }
        }
        return machine.knownDisks().stream()
                .filter(known ->
                        working.stream().noneMatch(disk -> disk.number() == known.number()))
                .findFirst()
                .map(absent ->
                        ("%1$s %2$s, and may hold purged data. Bring it back, or destroy it and run"
                                        + " 'cyxcloud machine remove --lost %1$s'")
                                .formatted(
                                        machine.nameOf(absent),
                                        absent.state().isMember() ? "is down" : "was replaced"));
    }

    /** A role that was still stopping may have left empty directories on a replacement disk. */
    private static boolean mayHoldData(Path tree) {
        try (Stream<Path> paths = Files.walk(tree)) {
            return paths.anyMatch(path -> !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS));
        } catch (IOException | UncheckedIOException e) {
            return true;
        }
    }
}
