package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.server.machine.run.MachineOptions;
import io.cyxcloud.server.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The disks that each server of a comparison gets.
 *
 * @param flushMs the time of a cache flush of an ext4 image; 0 for plain directories
 */
record Disks(int count, int flushMs) {
    static final Disks WIDE = new Disks(BenchServer.DISKS_WIDE, 0);

    private static final String MOUNT_SCRIPT =
            """
            truncate --size=32G "$1.img"
            mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$1.img"
            "$0" "$1.img" "$1" "$2"
            """;

    List<Path> in(Path directory) {
        return MachineOptions.disksIn(directory, count);
    }

    /** Creates the disks in a server's directory. Call {@link #remove} even if it fails. */
    void create(Path directory) throws IOException, InterruptedException {
        for (Path disk : in(directory)) {
            Files.createDirectory(disk);
            if (flushMs > 0) {
                Path script = BenchServer.HOME.resolve("perf/slow-disk/mount");
                var command =
                        new ProcessBuilder(
                                "sh",
                                "-ec",
                                MOUNT_SCRIPT,
                                script.toString(),
                                disk.toString(),
                                String.valueOf(flushMs));
                try (var mount = new ServerProcess("mount", command, directory.resolve("mount"))) {
                    if (mount.awaitExit() != 0) {
                        throw mount.failure(
                                "failed: --flush-ms needs root, gcc, pkgconf and libfuse3-dev");
                    }
                }
            }
        }
    }

    /** Unmounts the disks and deletes the directory. Works on an interrupted thread. */
    void remove(Path directory) throws IOException {
        if (flushMs > 0) {
            for (Path disk : in(directory)) {
                new ProcessBuilder("umount", "--lazy", disk.toString()).start().onExit().join();
            }
        }
        DirectoryTree.delete(directory);
    }

    @Override
    public String toString() {
        return count
                + (flushMs == 0
                        ? " (directories)"
                        : " (ext4 images, " + flushMs + " ms per flush)");
    }
}
