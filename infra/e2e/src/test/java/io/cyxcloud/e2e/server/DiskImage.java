package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.e2e.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * A file system on a sparse loop image that can fail in several ways. Needs root, loop devices, its
 * {@code mkfs} and {@code python3}.
 */
final class DiskImage implements AutoCloseable {
    /** The mount options keep a file system from covering for applications that do not sync. */
    enum Type {
        EXT4("-m 0 -T largefile -J size=32", "loop,noauto_da_alloc,commit=600,errors=remount-ro"),
        XFS("", "loop"),
        BTRFS("", "loop,commit=300");

        private final String formatOptions;
        private final String mountOptions;

        Type(String formatOptions, String mountOptions) {
            this.formatOptions = formatOptions;
            this.mountOptions = mountOptions;
        }

        /** Deals out {@code -DfileSystems=xfs,btrfs} over the disks of a cluster. */
        static Type ofDisk(int index) {
            String[] names = System.getProperty("fileSystems", "ext4").split(",", -1);
            return valueOf(names[index % names.length].toUpperCase(Locale.ROOT));
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final String FILLER = "filler";

    private final Type type;
    private final Path image;
    private final Path root;

    /** Mounts a new file system on an empty directory. */
    DiskImage(Path root, Type type) throws IOException {
        assertThat(System.getProperty("user.name"))
                .as("mounting an image needs root")
                .isEqualTo("root");
        this.image = Path.of(root + ".img");
        this.root = root;
        this.type = type;
        format();
        mount();
    }

    Path root() {
        return root;
    }

    /** Makes unsynced tails of random lengths durable, and all changes to directories. */
    void writeBackSome(long seed) throws IOException {
        inject("write_back " + seed);
    }

    /** Discards everything that is not synced, and mounts again. No file may be open. */
    void cutPower() throws IOException {
        Path canary = Files.writeString(root.resolve("canary"), "not synced");
        inject("shut_down");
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

    /** Causes an error, after which writes fail until {@link #remount}. On XFS, reads do too. */
    void turnReadOnly() throws IOException {
        inject("fail");
        assertThatThrownBy(() -> Files.createFile(root.resolve("canary")))
                .isInstanceOf(IOException.class);
    }

    /** Allocates all free blocks until {@link #free}. The image stays sparse. */
    void fill() throws IOException {
        inject("fill " + FILLER);
    }

    void free() throws IOException {
        Files.deleteIfExists(root.resolve(FILLER));
        Shell.script("sync --file-system $1", root); // or Btrfs waits for its next commit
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
        Shell.run(
                "../../perf/slow-disk/mount",
                image.toString(),
                root.toString(),
                "0",
                type.mountOptions);
    }

    void setFlushTime(int ms) throws IOException {
        Files.writeString(Path.of(image + ".delay"), String.valueOf(ms));
    }

    @Override
    public String toString() {
        return root + " (" + type + ")";
    }

    private void inject(String fault) throws IOException {
        Shell.script("python3 src/test/python/disk_faults.py $1 $2 $3", type, root, fault);
    }

    private void format() throws IOException {
        Shell.script("truncate --size=32G $1; mkfs.$2 -q $3 $1", image, type, type.formatOptions);
    }

    private void mount() throws IOException {
        Shell.run("mount", "-o", type.mountOptions, image.toString(), root.toString());
    }

    /** Unmounts, which also detaches the loop device. */
    @Override
    public void close() throws IOException {
        Shell.run("umount", root.toString());
    }
}
