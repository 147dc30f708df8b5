package io.cyxcloud.e2e.powercut;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 file system on a sparse loop image whose power can be cut. Needs root, loop devices,
 * {@code mkfs.ext4} and {@code python3}.
 */
final class PowerCutDisk implements AutoCloseable {
    /**
     * EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: the file system stops at once, and writes
     * neither its page cache nor its running journal transaction.
     */
    private static final String SHUT_DOWN =
            "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY),"
                    + " 0x8004587d, struct.pack('I', 2))";

    /** Turns off the heuristics by which ext4 covers for applications that do not sync. */
    private static final String OPTIONS = "loop,noauto_da_alloc,commit=600";

    private final Path image;
    private final Path root;

    PowerCutDisk(Path directory) throws IOException {
        assertThat(System.getProperty("user.name"))
                .as("mounting an image needs root")
                .isEqualTo("root");
        image = directory.resolve("ext4.img");
        root = Files.createDirectory(directory.resolve("mounted"));
        Shell.run("truncate", "--size=32G", image.toString());
        Shell.run("mkfs.ext4", "-q", "-T", "largefile", "-J", "size=32", image.toString());
        mount();
    }

    Path root() {
        return root;
    }

    /** Discards everything that is not synced, and mounts again. No file may be open. */
    void cutPower() throws IOException {
        Path canary = Files.writeString(root.resolve("canary"), "not synced");
        Shell.run("python3", "-c", SHUT_DOWN, root.toString());
        close();
        mount();
        assertThat(canary.toFile().length()).as("the cut discards unsynced writes").isZero();
    }

    private void mount() throws IOException {
        Shell.run("mount", "-o", OPTIONS, image.toString(), root.toString());
    }

    /** Unmounts, which also detaches the loop device. */
    @Override
    public void close() throws IOException {
        Shell.run("umount", root.toString());
    }
}
