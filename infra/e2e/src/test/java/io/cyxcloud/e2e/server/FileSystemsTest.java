package io.cyxcloud.e2e.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.log.SpaceReserve;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that each fault is real on each file system, and how the shard engine uses its space. */
@Tag("faults")
@ParameterizedClass
@EnumSource(DiskImage.Type.class)
class FileSystemsTest {
    private static final int MIB = 1 << 20;
    private static final byte[] CONTENT = TestBucketClient.content(MIB);

    private final DiskImage.Type type;
    private DiskImage disk;
    private Path root;

    FileSystemsTest(DiskImage.Type type) {
        this.type = type;
    }

    @BeforeEach
    void mount(@TempDir Path directory) throws IOException {
        root = Files.createDirectory(directory.resolve("disk"));
        disk = new DiskImage(root, type);
        assertThat(Files.getFileStore(root).type()).isEqualTo(type.toString());
    }

    @AfterEach
    void unmount() throws IOException {
        disk.thaw();
        disk.close();
    }

    @Test
    void powerCutKeepsOnlyWhatWasSynced() throws IOException {
        Path flipped = write("damaged/file");
        FileDamage.FLIPPED.applyToTree(requireNonNull(flipped.getParent()), 1, new Random(1));
        Path appended = write("new/directory/appended");
        Path overwritten = write("overwritten");
        Path replaced = write("replaced");
        DurableFiles.replace(replaced, "new");
        Files.write(appended, CONTENT, StandardOpenOption.APPEND);
        Files.write(overwritten, new byte[MIB], StandardOpenOption.WRITE);

        disk.cutPower();

        assertThat(Files.readAllBytes(appended)).isEqualTo(CONTENT);
        assertThat(Files.readAllBytes(overwritten)).isEqualTo(CONTENT);
        assertThat(replaced).hasContent("new");
        assertThat(Files.readAllBytes(flipped)).hasSize(MIB).isNotEqualTo(CONTENT);
    }

    @Test
    void writeBackKeepsSomeUnsyncedData() throws IOException {
        for (int i = 0; i < 30; i++) {
            try (var file =
                    Files.newOutputStream(root.resolve("f" + i), StandardOpenOption.CREATE_NEW)) {
                for (int at = 0; at < MIB; at += 4_096) { // A large folio is written as a whole.
                    file.write(CONTENT, at, 4_096);
                }
            }
        }
        disk.writeBackSome(1);
        disk.cutPower();
        var sizes = FileDamage.filesIn(root).stream().map(file -> file.toFile().length()).toList();
        assertThat(sizes).hasSize(30).contains(0L, (long) MIB);
        if (type != DiskImage.Type.BTRFS) { // which keeps all of a new extent or nothing
            assertThat(sizes).anyMatch(size -> size % MIB != 0);
        }
    }

    @Test
    void frozenDiskBlocksWritesAndFailedDiskRejectsThem() throws Exception {
        disk.freeze();
        Process writer = new ProcessBuilder("mkdir", root + "/blocked").start();
        Path status = Path.of("/proc/" + writer.pid() + "/status");
        await().until(() -> Files.readString(status).contains("disk sleep"));
        assertThat(root.resolve("blocked")).doesNotExist();
        disk.thaw();
        assertThat(writer.waitFor()).isZero();

        Path before = write("before");
        disk.turnReadOnly();
        assertThatThrownBy(() -> Files.write(before, CONTENT)).isInstanceOf(IOException.class);
        disk.remount();
        assertThat(Files.mismatch(before, write("after"))).isNegative();
    }

    /** A broker decides whether it can start by the free space just after the release. */
    @Test
    void releasedReserveIsFreeAtOnce() throws IOException {
        SpaceReserve reserve = new SpaceReserve(root);
        reserve.allocate(16 * MIB);
        disk.fill();
        assertThatThrownBy(() -> write("file")).hasMessageContaining("No space left");
        assertThat(freeBytes()).isLessThan(MIB);

        reserve.release();

        assertThat(freeBytes()).isGreaterThan(15 * MIB);
        write("file");
        disk.free();
        assertThat(freeBytes()).isGreaterThan(30L << 30);
    }

    @Test
    void deletingShardsFreesAFullDisk() throws IOException {
        Path directory = root.resolve("volume/shards");
        if (type == DiskImage.Type.BTRFS) { // It has a device number, but no mount.
            Shell.script("btrfs subvolume create $1", requireNonNull(directory.getParent()));
        }
        ChunkId chunk = new ChunkId(new StreamId(new UUID(1, 1)), 0);
        EngineConfig config = EngineConfig.ofCapacity(1L << 30);
        var hash = Blake3.hash(CONTENT);
        try (ShardEngine engine = ShardEngine.open(directory, config)) {
            for (int i = 0; i < 60; i++) {
                engine.put(new ShardId(chunk, i), Unpooled.wrappedBuffer(CONTENT), hash).join();
            }
            await().until(() -> directory.resolve(SpaceReserve.FILE_NAME).toFile().length() > 0);
        }
        disk.fill();
        try (ShardEngine engine = ShardEngine.open(directory, config)) {
            long before = committedFreeBytes();
            for (int i = 0; i < 60; i += 3) {
                engine.delete(new ShardId(chunk, i)).join();
            }
            assertThat(committedFreeBytes() - before).isGreaterThan(12 * MIB);
            for (int i = 1; i < 60; i += 3) {
                assertThat(engine.verify(new ShardId(chunk, i)).blake3()).isEqualTo(hash);
            }
        }
    }

    private long committedFreeBytes() throws IOException {
        Shell.script("sync --file-system $1", root);
        return freeBytes();
    }

    private long freeBytes() {
        return root.toFile().getUsableSpace();
    }

    private Path write(String name) throws IOException {
        Path file = root.resolve(name);
        DurableFiles.createParents(file);
        assertThat(DurableFiles.create(file, CONTENT)).isTrue();
        return file;
    }
}
