package io.cyxcloud.shardstore.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.TestDirectories;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.testkit.IoCounters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests an index that is too large to be verified at every open. */
final class RocksIndexTest {
    private static final int COUNT = 120_000;
    private static final int REAL_SHARD = 2;

    @TempDir static Path original;
    @TempDir Path directory;

    /** Only one shard has a record, so the others disappear in a rebuild. */
    @BeforeAll
    static void fill() {
        try (ShardEngine engine = ShardEngine.open(original, TestShards.CONFIG)) {
            TestShards.put(engine, REAL_SHARD).join();
        }
        Random random = new Random(0);
        IndexChanges changes = new IndexChanges();
        for (int number = REAL_SHARD + 1; number < COUNT; number++) {
            byte[] hash = new byte[32];
            random.nextBytes(hash);
            var header =
                    new RecordHeader(
                            RecordKind.SHARD, TestShards.id(number), 1, Bytes.copyOf(hash), 7);
            changes.shards.put(header.shard(), Optional.of(IndexEntry.of(header, LogPoint.START)));
        }
        changes.liveBytes.put(0L, Optional.of(4_096L)); // in the first block
        try (RocksIndex index = RocksIndex.open(original.resolve("index"), 1 << 20)) {
            index.apply(changes);
            index.flush();
        }
    }

    @BeforeEach
    void copy() throws IOException {
        var _ = TestDirectories.copy(original, directory);
        assertThat(Files.size(table())).isGreaterThan(RocksIndex.VERIFIED_BYTES_MAX);
    }

    @Test
    void openingAndLookupsReadLittleEvenWithATinyCache() throws IOException {
        long before = IoCounters.bytesReadByThread();
        try (RocksIndex index = RocksIndex.open(directory.resolve("index"), 64 << 10)) {
            for (int number = 1_000; number < COUNT; number += 5_000) {
                assertThat(index.find(TestShards.id(number))).isPresent();
                assertThat(index.find(TestShards.id(COUNT + number))).isEmpty();
            }
        }
        assertThat(IoCounters.bytesReadByThread() - before).isLessThan(Files.size(table()) / 2);
    }

    @Test
    void anIndexOfAnotherFormatIsNotReadButRebuilt() throws RocksDBException {
        Path path = directory.resolve("index");
        try (RocksDB db = RocksDB.open(path.toString())) {
            db.put(IndexKeys.FORMAT, new byte[] {99});
        }
        assertThatThrownBy(() -> RocksIndex.openReadOnly(path))
                .hasMessageContaining("another version");
        ShardEngine.open(directory, TestShards.CONFIG).close();
        try (RocksIndex index = RocksIndex.openReadOnly(path)) {
            assertThat(index.find(TestShards.id(REAL_SHARD))).isPresent();
            assertThat(index.find(TestShards.id(REAL_SHARD + 1))).isEmpty();
        }
    }

    @Test
    void damageFailsTheLookupAndTheNextOpenRebuilds() throws IOException {
        TestDirectories.flipBit(table(), Files.size(table()) / 20, 0);
        try (ShardEngine engine = ShardEngine.open(directory, TestShards.CONFIG)) {
            assertThat(engine.damage().isPresent()).isFalse();
            assertThatThrownBy(
                            () -> {
                                for (int number = 3; number < COUNT; number += 3) {
                                    assertThat(engine.stat(TestShards.id(number))).isPresent();
                                }
                            })
                    .hasMessageContaining("UNAVAILABLE");
            assertThat(engine.damage().reopenReason()).isPresent();
        }
        assertRebuilt(ShardEngine.open(directory, TestShards.CONFIG));
    }

    @Test
    void damageThatRecoveryMeetsIsRepairedAtOnce() throws IOException {
        TestDirectories.flipBit(table(), 100, 0);
        assertRebuilt(ShardEngine.open(directory, TestShards.CONFIG));
    }

    @Test
    void aReadOnlyEngineVerifiesEverything(@TempDir Path scratch) throws IOException {
        TestDirectories.flipBit(table(), Files.size(table()) / 2, 0);
        assertRebuilt(ShardEngine.openReadOnly(directory, TestShards.CONFIG, scratch));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST-*"})
    void aReadOnlyEngineNeedsNeitherTheLockNorAReadableIndex(String pattern, @TempDir Path scratch)
            throws IOException {
        Files.delete(directory.resolve("lock"));
        try (var files = Files.newDirectoryStream(directory.resolve("index"), pattern)) {
            Path unreadable = files.iterator().next();
            Files.delete(unreadable);
            Files.createDirectory(unreadable);
        }
        try (ShardEngine engine = ShardEngine.openReadOnly(directory, TestShards.CONFIG, scratch)) {
            assertThat(TestShards.read(engine, REAL_SHARD, 0, 1))
                    .isEqualTo(TestShards.bytes(REAL_SHARD));
        }
        assertThat(directory.resolve("lock")).doesNotExist();
    }

    @Test
    void aPassingFailureCausesNoRebuild() {
        RocksIndex.markSuspect(directory.resolve("index"));
        try (ShardEngine engine = ShardEngine.open(directory, TestShards.CONFIG)) {
            assertThat(engine.stat(TestShards.id(COUNT - 1))).isPresent();
        }
        assertThat(directory.resolve("index/SUSPECT")).doesNotExist();
    }

    private static void assertRebuilt(ShardEngine engine) {
        try (engine) {
            assertThat(engine.damage().isPresent()).isTrue();
            assertThat(engine.stat(TestShards.id(COUNT - 1))).isEmpty();
            assertThat(TestShards.read(engine, REAL_SHARD, 0, 1))
                    .isEqualTo(TestShards.bytes(REAL_SHARD));
        }
    }

    private Path table() throws IOException {
        try (var files = Files.list(directory.resolve("index"))) {
            return files.max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }
}
