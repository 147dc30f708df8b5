package io.cyxcloud.shardstore.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.TestDirectories;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages the real files of an engine, and compares the reports with what is still readable. */
final class DamageCheckTest {
    /** Fills two segments. */
    private static final int COUNT = 30;

    private static final DiskId DISK = new DiskId("n1");

    private final Random random = new Random(Seeds.next());
    @TempDir Path root;

    @Test
    void everyShardIsIntactOrReportedAfterAnyDamage() throws IOException {
        Path stopped = root.resolve("stopped");
        Path crashed = root.resolve("crashed");
        try (ShardEngine engine = filled(stopped)) {
            var _ = TestDirectories.copy(stopped, crashed);
            assertThat(engine.damage().take()).isFalse();
        }
        for (Path original : List.of(stopped, crashed)) {
            for (FileDamage damage : FileDamage.values()) {
                for (String name : List.of("CURRENT", "MANIFEST", ".sst", "0.seg", "1.seg", "")) {
                    Path copy = TestDirectories.copy(original, root.resolve("copy"));
                    damage(copy, name, damage);
                    Files.createFile(copy.resolve(DamageCheck.MARKER));
                    try (ShardEngine engine = ShardEngine.open(copy, TestShards.CONFIG)) {
                        int countMax =
                                !name.isEmpty() && !name.endsWith(".seg")
                                        ? 0
                                        : damage == FileDamage.FLIPPED ? 2 : COUNT;
                        assertThat(checkAndRepair(engine, copy))
                                .as("%s %s %s", original, damage, name)
                                .isLessThanOrEqualTo(countMax);
                    }
                    TestDirectories.delete(copy);
                }
            }
        }
    }

    @Test
    void oneCorruptReadRevealsAllDamage() throws IOException {
        try (ShardEngine engine = filled(root)) {
            damage(root, ".seg", FileDamage.BLANK);
            assertThatThrownBy(() -> TestShards.read(engine, 2, 0, 1))
                    .hasMessageContaining("CORRUPT");
            assertThat(checkAndRepair(engine, root)).isEqualTo(COUNT);
        }
    }

    @Test
    void diskStaysSuspectFromASignUntilAPassWithoutOne() throws IOException {
        try (ShardEngine engine = filled(root)) {
            Node node = new Node(engine, new HashSet<>());
            DamageCheck check =
                    new DamageCheck(DISK, List.of(engine), node, List.of(root), node, () -> {});
            engine.endReplay();
            check.step(() -> 0, _ -> {});
            assertThat(check.progress(7)).isEqualTo(7);

            engine.damage().add();
            assertThat(check.progress(7)).isEqualTo(Heartbeat.SUSPECT);

            check.step(() -> 0, _ -> engine.damage().add());
            assertThat(List.of(check.progress(7), check.progress(7)))
                    .containsOnly(Heartbeat.SUSPECT);
            assertThat(root.resolve(DamageCheck.MARKER)).exists();

            check.step(() -> 0, _ -> {});
            assertThat(List.of(check.progress(7), check.progress(7)))
                    .containsExactly(Heartbeat.SUSPECT, 7);
        }
    }

    @Test
    void signOnAnyDiskMakesTheNodeSuspect() throws IOException {
        List<Path> directories = List.of(root.resolve("a"), root.resolve("b"));
        try (ShardEngine first = filled(directories.getFirst());
                ShardEngine second = filled(directories.getLast())) {
            Node node = new Node(first, new HashSet<>());
            var check =
                    new DamageCheck(
                            DISK, List.of(first, second), node, directories, node, () -> {});
            first.endReplay();
            check.step(() -> 0, _ -> {});
            assertThat(check.progress(7)).isEqualTo(Heartbeat.UNCHECKED);
            second.endReplay();
            check.step(() -> 0, _ -> {});
            assertThat(check.progress(7)).isEqualTo(7);

            second.damage().add();

            assertThat(check.progress(7)).isEqualTo(Heartbeat.SUSPECT);
        }
    }

    @Test
    void aLostDiskDoesNotKeepTheOthersUnderCheck() throws IOException {
        List<Path> directories = List.of(root.resolve("a"), root.resolve("b"));
        Duration often = Duration.ofMillis(1);
        var probing = new DiskMaintenanceConfig(50, 1, Duration.ofDays(7), 1, often, often);
        try (ShardEngine working = filled(directories.getFirst());
                ShardEngine lost =
                        ShardEngine.open(
                                directories.getLast(), EngineConfig.of(1L << 40, probing))) {
            Node node = new Node(working, new HashSet<>());
            var check =
                    new DamageCheck(
                            DISK, List.of(working, lost), node, directories, node, () -> {});
            working.endReplay();
            lost.endReplay();
            TestShards.put(lost, 2).join();
            damage(directories.getLast(), ".seg", FileDamage.MISSING);
            await().atMost(Duration.ofMinutes(1)).until(lost::isLost);
            // Stands for a marker that cannot be deleted.
            Files.createDirectories(directories.getLast().resolve(DamageCheck.MARKER + "/kept"));

            lost.damage().add();
            check.step(() -> 0, _ -> {});
            assertThat(check.progress(7)).isEqualTo(7);

            working.damage().add();
            check.step(() -> 0, _ -> lost.damage().add());
            assertThat(List.of(check.progress(7), check.progress(7)))
                    .containsExactly(Heartbeat.SUSPECT, 7);
            assertThat(directories.getFirst().resolve(DamageCheck.MARKER)).doesNotExist();
        }
    }

    @Test
    void recoveryNoticesAMissingFileOnce() throws IOException {
        for (String name : List.of(".sst", "0.seg", "1.seg")) {
            Path directory = root.resolve(name);
            filled(directory).close();
            damage(directory, name, FileDamage.MISSING);
            for (boolean isNew : List.of(true, false)) {
                try (ShardEngine engine = ShardEngine.open(directory, TestShards.CONFIG)) {
                    assertThat(engine.damage().take()).as(name).isEqualTo(isNew);
                }
            }
        }
    }

    private static ShardEngine filled(Path directory) {
        ShardEngine engine = ShardEngine.open(directory, TestShards.CONFIG);
        for (int number = 0; number < COUNT; number++) {
            TestShards.put(engine, number).join();
        }
        return engine;
    }

    private void damage(Path directory, String name, FileDamage damage) throws IOException {
        for (Path file : FileDamage.filesIn(directory)) {
            if (String.valueOf(file.getFileName()).contains(name)) {
                damage.apply(file, random);
            }
        }
    }

    /** Stores the reported shards again, verifies all, and returns the number of reports. */
    private static int checkAndRepair(ShardEngine engine, Path directory) throws IOException {
        Node node = new Node(engine, new HashSet<>());
        var round =
                new ReconcileRound(
                        DISK,
                        node,
                        new MetadataInventory(node),
                        node,
                        InstantSource.system(),
                        ReconcileLimits.of(Duration.ofDays(1)),
                        _ -> {});
        DamageCheck check =
                new DamageCheck(DISK, List.of(engine), node, List.of(directory), node, () -> {});
        assertThat(check.progress(7)).isEqualTo(Heartbeat.UNCHECKED);
        engine.endReplay();
        check.step(round::reportLost, _ -> {});
        assertThat(check.progress(7)).isEqualTo(Heartbeat.SUSPECT);
        assertThat(check.progress(7)).isEqualTo(7);
        assertThat(directory.resolve(DamageCheck.MARKER)).doesNotExist();
        for (int number = 0; number < COUNT; number++) {
            if (node.reported.contains(TestShards.id(number))) {
                TestShards.put(engine, number).join();
            }
            byte[] bytes = TestShards.bytes(number);
            assertThat(TestShards.read(engine, number, 0, bytes.length)).isEqualTo(bytes);
        }
        assertThat(engine.checksum()).isEqualTo(new MetadataInventory(node).checksum());
        return node.reported.size();
    }

    private record Node(ShardEngine engine, Set<ShardId> reported)
            implements LocalShards, MetadataInventory.Source, ShardEventSink {
        @Override
        public ShardPage list(ShardRange range, int countMax) {
            List<ShardPage.Entry> all = new ArrayList<>();
            engine.forEach((id, stat) -> all.add(new ShardPage.Entry(id, stat)));
            return new ShardPage(all, false);
        }

        @Override
        public Optional<ShardStat> stat(ShardId shard) {
            return engine.stat(shard);
        }

        @Override
        public ShardStat verify(ShardId shard) {
            return engine.verify(shard);
        }

        @Override
        public long checksum() {
            return engine.checksum();
        }

        @Override
        public void holdEvents(Duration time) {}

        @Override
        public int partitions() {
            return 1;
        }

        @Override
        public MetadataInventory.Page held(int partition, @Nullable ChunkId from, int chunksMax) {
            return new MetadataInventory.Page(
                    IntStream.range(0, COUNT)
                            .mapToObj(TestShards::id)
                            .sorted(ShardRange.ORDER)
                            .map(id -> new HeldShard(id, ShardState.STORED, false, 0))
                            .toList(),
                    null,
                    IntStream.range(0, COUNT).mapToLong(i -> TestShards.id(i).checksum()).sum());
        }

        @Override
        public CompletableFuture<?> publish(ShardEvent event) {
            return CompletableFuture.completedFuture(reported.add(event.shard()));
        }

        @Override
        public CompletableFuture<?> publish(Heartbeat heartbeat) {
            throw new UnsupportedOperationException();
        }
    }
}
