package io.cyxcloud.machine.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/** Finds the drives below file systems, through partitions, LVM and software RAID. Thread-safe. */
record Drives(Path sysfs) {
    static final Drives SYSTEM = new Drives(Path.of("/sys"));

    /** Returns whether two {@link Mount#fileSystem}s are known to have a drive in common. */
    boolean areShared(String one, String other) {
        return one.equals(other) || !Collections.disjoint(below(one), below(other));
    }

    private Set<Path> below(String fileSystem) {
        String id = fileSystem.substring(fileSystem.indexOf(':') + 1);
        Set<Path> drives = new HashSet<>();
        try {
            if (fileSystem.startsWith("device:")) {
                collect(device(Long.parseLong(id)), drives);
            } else if (fileSystem.startsWith("btrfs:")) {
                collect(device((Long) Files.getAttribute(Path.of(id), "unix:rdev")), drives);
            }
        } catch (IOException _) {
            // It has no block device, or that is hidden from this process.
        }
        return drives;
    }

    /** Splits a device number as major(3) and minor(3) do. */
    private Path device(long number) {
        long minor = (number & 0xff) | ((number >> 12) & 0xfff00);
        return sysfs.resolve("dev/block/" + ((number >> 8) & 0xfff) + ":" + minor);
    }

    private static void collect(Path link, Set<Path> drives) throws IOException {
        Path real = link.toRealPath();
        Path whole = Files.exists(real.resolve("partition")) ? real.resolveSibling("") : real;
        drives.add(whole);
        try (var lower = Files.newDirectoryStream(whole.resolve("slaves"))) {
            for (Path device : lower) {
                collect(device, drives);
            }
        }
    }
}
