package io.cyxcloud.machine.disk;

import io.cyxcloud.machine.core.DiskEntry;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file system that holds a directory, or would hold it once it is created.
 *
 * @param directory the directory's real path
 * @param fileSystem equal for directories that share their capacity
 * @param point the topmost directory above it on the same device
 */
record Mount(Path directory, String fileSystem, Path point) {
    private static final Path CONFIGURED = Path.of("/etc/fstab");
    private static final Path MOUNTED = Path.of("/proc/self/mounts");

    /** Throws {@link IOException} if the path leads through a broken link. */
    static Mount of(Path absolute) throws IOException {
        Path existing = absolute;
        for (Path parent = existing.getParent();
                parent != null && Files.notExists(existing, LinkOption.NOFOLLOW_LINKS);
                parent = existing.getParent()) {
            existing = parent;
        }
        Path real = existing.toRealPath();
        Object device = device(real);
        Path point = real;
        for (Path parent = point.getParent();
                parent != null && device(parent).equals(device);
                parent = point.getParent()) {
            point = parent;
        }
        return new Mount(real.resolve(existing.relativize(absolute)), name(real, device), point);
    }

    /**
     * Returns the mount point that should hold this directory but is not mounted, according to the
     * disks that were at its path before, or to {@code /etc/fstab}.
     */
    Optional<Path> missing(Path path, List<DiskEntry> known) {
        return known.stream()
                .filter(disk -> disk.path().equals(path.toString()))
                .map(disk -> Path.of(disk.mountPoint()))
                .filter(expected -> expected.startsWith(point) && !expected.equals(point))
                .findFirst()
                .or(() -> missing(lines(CONFIGURED), lines(MOUNTED)));
    }

    /** Compares two tables in the format of fstab(5). */
    Optional<Path> missing(List<String> configured, List<String> mounted) {
        List<Path> present = mountPoints(mounted);
        return mountPoints(configured).stream()
                .filter(expected -> !present.isEmpty() && !present.contains(expected))
                .filter(expected -> directory.startsWith(expected) && !point.startsWith(expected))
                .findFirst();
    }

    private static List<Path> mountPoints(List<String> table) {
        return table.stream()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(fields -> fields.length > 2 && !fields[0].startsWith("#"))
                .filter(fields -> fields[1].startsWith("/"))
                .map(fields -> Path.of(fields[1].replace("\\040", " ")))
                .toList();
    }

    private static List<String> lines(Path table) {
        try {
            return Files.readAllLines(table);
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Btrfs subvolumes and ZFS datasets have their own device numbers, but share their space. */
    private static String name(Path real, Object device) {
        try {
            FileStore store = Files.getFileStore(real);
            if (store.type().equals("zfs")) {
                return "zfs:" + store.name().split("/", -1)[0];
            }
            if (store.type().equals("btrfs")) {
                return "btrfs:" + store.name();
            }
        } catch (IOException _) {
            // A chroot has no mount table.
        }
        return "device:" + device;
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
