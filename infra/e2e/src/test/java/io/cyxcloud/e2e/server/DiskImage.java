package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.e2e.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 file system on a sparse loop image that can fail in several ways. Needs root, loop
 * devices, {@code mkfs.ext4} and {@code python3}.
 */
final class DiskImage implements AutoCloseable {
    /**
     * EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: the file system stops at once, and writes
     * neither its page cache nor its running journal transaction.
     */
    private static final String SHUT_DOWN =
            "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY),"
                    + " 0x8004587d, struct.pack('I', 2))";

    /** Turns off the heuristics by which ext4 covers for applications that do not sync. */
    private static final String OPTIONS = "loop,noauto_da_alloc,commit=600,errors=remount-ro";

    private final Path image;
    private final Path root;

    /** Mounts a new file system on an empty directory. */
    DiskImage(Path root) throws IOException {
        assertThat(System.getProperty("user.name"))
                .as("mounting an image needs root")
                .isEqualTo("root");
        this.image = Path.of(root + ".img");
        this.root = root;
        format();
        mount();
    }

    Path root() {
        return root;
    }

    /** Makes unsynced tails of random lengths durable, and all changes to directories. */
    void writeBackSome(long seed) throws IOException {
        Shell.run(
                "python3", "src/test/python/write_back.py", root.toString(), String.valueOf(seed));
    }

    /** Discards everything that is not synced, and mounts again. No file may be open. */
    void cutPower() throws IOException {
        Path canary = Files.writeString(root.resolve("canary"), "not synced");
        Shell.run("python3", "-c", SHUT_DOWN, root.toString());
        remount();
        assertThat(canary.toFile().length()).as("the cut discards unsynced writes").isZero();
        Files.deleteIfExists(canary);
    }

    /** Replaces the file system with an empty one. No file may be open. */
    void replace() throws IOException {
        close();
        Files.delete(image);
        format();
        mount();
    }

    /** Blocks every write until {@link #thaw}. A blocked process cannot even be killed. */
    void freeze() throws IOException {
        Shell.script("fsfreeze --freeze $1", root);
    }

    /** Does nothing unless the file system is frozen. */
    void thaw() throws IOException {
        Shell.script("! mountpoint -q $1 || fsfreeze --unfreeze $1 || true", root);
    }

    /** Reports an error to ext4, which then rejects writes until {@link #remount}. */
    void turnReadOnly() throws IOException {
        Shell.script(
                "echo test > /sys/fs/ext4/$(basename $(findmnt -no SOURCE $1))/trigger_fs_error",
                root);
        assertThatThrownBy(() -> Files.createFile(root.resolve("canary")))
                .isInstanceOf(IOException.class);
    }

    /** Allocates all free blocks until {@link #free}. The image stays sparse. */
    void fill() throws IOException {
        Shell.script("! fallocate --length 32G $1 && test -s $1", filler());
    }

    void free() throws IOException {
        Files.delete(filler());
    }

    /** No file may be open. */
    void remount() throws IOException {
        close();
        mount();
    }

    /**
     * Mounts through {@code slow-disk.c} until the next remount, so that {@link #setFlushTime} has
     * an effect. Needs a C compiler and libfuse3-dev. No file may be open.
     */
    void remountWithDelay() throws IOException {
        close();
        Shell.run("../../perf/slow-disk/mount", image.toString(), root.toString(), "0", OPTIONS);
    }

    void setFlushTime(int ms) throws IOException {
        Files.writeString(Path.of(image + ".delay"), String.valueOf(ms));
    }

    private Path filler() {
        return root.resolve("lost+found/filler");
    }

    private void format() throws IOException {
        Shell.script("truncate --size=32G $1; mkfs.ext4 -q -m 0 -T largefile -J size=32 $1", image);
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
