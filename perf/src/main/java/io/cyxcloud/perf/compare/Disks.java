package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.machine.MachineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The disks that each side of a comparison gets.
 *
 * @param count the disks of each machine
 * @param flushMs the time of a cache flush of an ext4 image; 0 for plain directories
 * @param metadataParents the absolute paths below which CyxCloud gets metadata directories
 */
record Disks(int machineCount, int count, int flushMs, List<Path> metadataParents) {
    static final Disks WIDE = new Disks(1, BenchServer.DISKS_WIDE, 0, List.of());

    private static final String MOUNT_SCRIPT =
            """
            truncate --size=32G "$1.img"
            mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$1.img"
            "$0" "$1.img" "$1" "$2"
            """;

    List<Path> machinesIn(Path directory) {
        return IntStream.rangeClosed(1, machineCount)
                .mapToObj(number -> directory.resolve("m" + number))
                .toList();
    }

    List<Path> of(Path machine) {
        return MachineOptions.disksIn(machine, count);
    }

    List<Path> in(Path directory) {
        return machinesIn(directory).stream().flatMap(machine -> of(machine).stream()).toList();
    }

    /** Returns a temporary directory in each metadata parent, which may not exist yet. */
    List<Path> metadataOf(Path directory) {
        return IntStream.range(0, metadataParents.size())
                .mapToObj(i -> metadataParents.get(i).resolve(directory.getFileName() + "-" + i))
                .toList();
    }

    /** Creates the disks in a server's directory. Call {@link #remove} even if it fails. */
    void create(Path directory) throws IOException, InterruptedException {
        for (Path disk : in(directory)) {
            Files.createDirectories(disk);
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
                String name = "mounting, which needs root, gcc, pkgconf and libfuse3-dev,";
                var _ = ServerProcess.run(name, command, directory.resolve("mount"));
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
        for (Path metadata : metadataOf(directory)) {
            DirectoryTree.delete(metadata);
        }
    }

    @Override
    public String toString() {
        return String.join(" + ", Collections.nCopies(machineCount, String.valueOf(count)))
                + (flushMs == 0 ? " (directories)" : " (ext4 images, " + flushMs + " ms per flush)")
                + (metadataParents.isEmpty()
                        ? ""
                        : "; CyxCloud's metadata is in " + metadataParents);
    }
}
