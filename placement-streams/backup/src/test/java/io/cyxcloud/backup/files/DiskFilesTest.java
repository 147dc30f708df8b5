package io.cyxcloud.backup.files;

import static io.cyxcloud.events.value.StorageClass.STANDARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class DiskFilesTest {
    private static final String NAME = "logs/a/steps/1.json";

    private final Random random = new Random(Seeds.next());
    private final MemoryDisks nodes = new MemoryDisks();
    private final Path directory;
    private final KeyRing keys;
    private final byte[] content = bytes(3_000);

    DiskFilesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.keys = FileKeyProvider.open(directory.resolve("master.key"));
    }

    @Test
    void readsFilesOfEveryClassAndSize() throws IOException {
        for (StorageClass storageClass : FileStreamIds.CLASSES) {
            for (int size : List.of(0, 1, 65_535, 1_500_000)) {
                byte[] bytes = bytes(size);
                String name = storageClass.name() + size;
                assertThat(SystemBucket.owns(nodes.write(keys, name, storageClass, bytes)))
                        .isTrue();
                assertThat(files().find(name)).hasValue(bytes);
            }
        }
        assertThat(files().list("")).hasSize(12).isSorted();
        assertThat(files().find("other")).isEmpty();
    }

    @Test
    void aCheckpointFileIsOneShardPerDiskAndIsReadInLargePieces() throws IOException {
        byte[] file = bytes(8 << 20);
        var _ = nodes.write(keys, NAME, STANDARD, file);
        assertThat(nodes.putSizes).hasSize(14).allMatch(size -> size > file.length / 10);

        DiskFiles files = files();
        assertThat(files.list("logs/")).containsExactly(NAME); // caches the label
        nodes.readSizes.clear();
        assertThat(files.find(NAME)).hasValue(file);
        // Later slices follow the speed of the reader.
        assertThat(nodes.readSizes.subList(0, 10)).allMatch(size -> size >= 256 << 10);
    }

    @Test
    void readsFilesInTheSchemesOfSmallClusters() throws IOException {
        for (int k = 1; k <= 3; k++) {
            for (int m = 0; m <= 3; m++) {
                String name = "logs/a/" + k + m;
                StorageClass small = STANDARD.withScheme(RedundancyScheme.reedSolomon(k, m));
                nodes.lose(nodes.write(keys, name, small, content), m);
                assertThat(files().find(name)).hasValue(content);
            }
        }
        assertThat(files().exhaustive().list("logs/")).hasSize(12);

        // Some files have no redundancy, so any disk could hide one.
        nodes.down.add(nodes.disks.getLast());
        assertThatThrownBy(() -> files().exhaustive().list("logs/"))
                .isInstanceOf(IOException.class);
    }

    @Test
    void listsADirectoryWithoutReadingOthers() throws IOException {
        StreamId archived = nodes.write(keys, "archive/t/0/0-9", STANDARD, content);
        StreamId otherLog = nodes.write(keys, "logs/b/steps/1.json", STANDARD, content);
        var _ = nodes.write(keys, NAME, STANDARD, content);
        var _ = nodes.write(keys, "logs/a/data/1.avro", STANDARD, content);
        assertThat(files().list("logs/a/st")).containsExactly(NAME);
        assertThat(nodes.read).doesNotContain(archived, otherLog);
        assertThat(files().list("logs/")).hasSize(3);
        assertThat(files().list("logs/b")).containsExactly("logs/b/steps/1.json");
        assertThat(nodes.read).doesNotContain(archived);
        assertThat(files().list("ar")).containsExactly("archive/t/0/0-9");
    }

    @Test
    void toleratesLostCorruptAndDuplicateShards() throws IOException {
        StreamId stream = nodes.write(keys, NAME, STANDARD, content);
        nodes.shards(13).putAll(nodes.shards(9));
        nodes.lose(stream, 2);
        nodes.corrupt.addAll(nodes.disks.subList(7, 10));
        assertThat(files().list("logs/")).containsExactly(NAME);
        assertThat(files().find(NAME)).hasValue(content);

        nodes.corrupt.add(nodes.disks.get(13));
        assertThatThrownBy(() -> files().find(NAME))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("damaged");
        assertThat(files().list("logs/")).isEmpty();
        assertThat(files().unreadableCount("logs/")).isOne();
    }

    @Test
    void ignoresUnfinishedWritesAndReturnsAllCompleteOnes() throws IOException {
        nodes.lose(nodes.write(keys, NAME, STANDARD, bytes(10)), 8);
        assertThat(files().find(NAME)).isEmpty();
        assertThat(files().list("")).isEmpty();
        assertThat(files().holdsFiles()).isTrue();

        var _ = nodes.write(keys, NAME, STANDARD, content);
        assertThat(files().find(NAME)).hasValue(content);
        byte[] rival = bytes(20);
        var _ = nodes.write(keys, NAME, StorageClass.COMPACT, rival);
        assertThat(files().findAll(NAME)).containsExactlyInAnyOrder(content, rival);
        assertThat(files().list("")).containsExactly(NAME);
    }

    @Test
    void reportsAnOutageInsteadOfAMissingFile() throws IOException {
        var _ = nodes.write(keys, NAME, STANDARD, content);
        for (DiskInfo disk : nodes.disks.reversed()) {
            nodes.down.add(disk);
            if (nodes.down.size() <= 4) {
                assertThat(files().find(NAME)).hasValue(content);
                assertThat(files().list("logs/")).containsExactly(NAME);
                assertThat(files().find("logs/a/other")).isEmpty();
            } else {
                assertThatThrownBy(() -> files().find(NAME)).isInstanceOf(IOException.class);
                assertThatThrownBy(() -> files().list("logs/"))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("do not respond");
            }
        }
    }

    @Test
    void reportsAnOutageOfAMinorityThatHoldsAWholeFile() throws IOException {
        StreamId stream = nodes.write(keys, NAME, StorageClass.COMPACT, content);
        StreamManifest manifest = manifest();
        nodes.lose(stream, 2);
        nodes.down.addAll(nodes.disks.subList(2, 6));
        assertThatThrownBy(() -> files().content(manifest)).isInstanceOf(IOException.class);

        nodes.down.addAll(nodes.disks.subList(0, 2));
        assertThatThrownBy(() -> files().find(NAME)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> files().exhaustive().list("logs/"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("6 of 14 disks do not respond");
    }

    @Test
    void aWriteThatAFailedMachineInterruptedNeedNotHideOtherFiles() throws IOException {
        StorageClass small = STANDARD.withScheme(RedundancyScheme.reedSolomon(3, 3));
        var _ = nodes.write(keys, NAME, small, content);
        nodes.lose(nodes.write(keys, "logs/a/steps/2.json", small, content), 2);
        nodes.down.addAll(nodes.disks.subList(4, 6));

        assertThatThrownBy(() -> files().list("logs/")).isInstanceOf(IOException.class);
        DiskFiles readable = files().readableOnly();
        assertThat(readable.list("logs/")).containsExactly(NAME);
        assertThat(readable.find(NAME)).hasValue(content);
        assertThatThrownBy(() -> readable.find("logs/a/steps/2.json"))
                .hasMessageContaining("do not respond");
    }

    @Test
    void reportsAWrongKeyFileInsteadOfDamage() throws IOException {
        var _ = nodes.write(keys, NAME, STANDARD, content);
        KeyRing wrong = FileKeyProvider.open(directory.resolve("other.key"));
        assertThatThrownBy(() -> new DiskFiles(nodes, wrong).list(""))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("key file");
    }

    @Test
    void aStreamWithADestroyedKeyDoesNotBlockOtherFiles() throws IOException {
        var _ = nodes.write(keys, NAME, STANDARD, content);
        String version = manifest().key().kekId();
        Path file = directory.resolve("master.key");
        var _ = KeyFile.change(file, null, set -> set.rotate(KeySet.MASTER, 0).destroy(version, 0));
        KeyRing rotated = FileKeyProvider.open(file);
        var _ = nodes.write(rotated, "logs/a/other", STANDARD, content);

        DiskFiles files = new DiskFiles(nodes, rotated);
        assertThat(files.list("logs/")).containsExactly("logs/a/other");
        assertThat(files.unreadableCount("logs/")).isOne();
        assertThatThrownBy(() -> files.find(NAME)).isInstanceOf(OperatorException.class);
    }

    @Test
    void aListingOmitsKnownStreams() throws IOException {
        Set<StreamId> known = new HashSet<>();
        for (int i = 0; i < 7; i++) {
            known.add(nodes.write(keys, "archive/t/0/" + i, STANDARD, content));
        }
        StreamId unknown = nodes.write(keys, "archive/t/0/other", STANDARD, content);
        assertThat(files().listing(FileStreamIds.ofPrefix(""), known).rest())
                .extracting(StreamShards::stream)
                .containsExactly(unknown);
    }

    @Test
    void aListingReadsOneBatchAtATimeAndNoticesALateOutage() throws IOException {
        int count = 2 * RangeListing.BATCH_STREAMS_MAX + 1;
        for (int i = 0; i < count; i++) {
            var chunk = new ChunkId(FileStreamIds.of("logs/a/" + i, STANDARD, i), 0);
            for (int index = 0; index < 2; index++) {
                nodes.shards(random.nextInt(14)).put(new ShardId(chunk, index), new byte[1]);
            }
        }
        var _ = nodes.write(keys, "logs/b/x", STANDARD, content);
        assertThat(files().unreadableCount("logs/")).isEqualTo(count);
        assertThat(files().list("logs/")).containsExactly("logs/b/x");

        RangeListing listing = files().listing(FileStreamIds.ofPrefix("logs/a/"));
        assertThat(listing.nextBatch())
                .hasSize(RangeListing.BATCH_STREAMS_MAX)
                .allMatch(one -> one.distinctCount() == 2);
        listing.requireCoverage();
        nodes.down.addAll(nodes.disks);
        assertThat(listing.rest()).as("one page of each disk").hasSizeLessThanOrEqualTo(14 * 3);
        assertThatThrownBy(listing::requireCoverage).isInstanceOf(IOException.class);
    }

    /** The search for orphans races with the disks' deletion of the files just removed. */
    @Test
    void aFileThatIsDeletedAfterItsListingCausesNoWarning() throws IOException {
        StreamId stream = nodes.write(keys, NAME, STANDARD, content);
        var listed = files().listing(FileStreamIds.ofName(NAME)).rest();
        nodes.lose(stream, 14);
        var logger = (Logger) LoggerFactory.getLogger(ShardFailureReporter.class);
        var events = new ListAppender<ILoggingEvent>();
        events.start();
        Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        logger.addAppender(events);
        try {
            assertThat(files().writes(listed).unreadable()).hasSize(1);
        } finally {
            logger.detachAppender(events);
            logger.setLevel(level);
        }
        assertThat(List.copyOf(events.list))
                .noneMatch(one -> one.getFormattedMessage().contains(stream.toString()));
    }

    @Test
    void namesTheDisksThatRespondAndFindsTheRemainsOfAFile() throws IOException {
        StreamId stream = nodes.write(keys, NAME, StorageClass.COMPACT, content);
        nodes.down.addAll(nodes.disks.subList(0, 2));
        nodes.lose(stream, 3);

        assertThat(files().readableDisks())
                .hasSize(nodes.disks.size() - 2)
                .doesNotContain(new DiskId("n00"), new DiskId("n01"));
        assertThat(files().holdsShardsOf(NAME)).isTrue();
        assertThat(files().holdsShardsOf(NAME + "2")).isFalse();
    }

    @Test
    void readsStoppedDisks() throws IOException {
        var _ = nodes.write(keys, NAME, StorageClass.COMPACT, content);
        EngineConfig config = EngineConfig.ofCapacity(1L << 30);
        for (int disk = 2; disk < 6; disk++) {
            try (ShardEngine engine = ShardEngine.open(directory.resolve("n" + disk), config)) {
                nodes.shards(disk)
                        .forEach((shard, bytes) ->
                                engine.put(shard, Unpooled.wrappedBuffer(bytes), Blake3.hash(bytes))
                                        .join());
            }
        }
        DirectoryTree.delete(directory.resolve("n2/index"));
        for (boolean isReadOnly : List.of(true, false)) {
            assertThat(directory.resolve("n2/index")).doesNotExist();
            try (OfflineDisks disks = OfflineDisks.open(List.of(directory), isReadOnly, _ -> {})) {
                DiskFiles files = DiskFiles.ofDisks(disks, keys);
                assertThat(files.list("logs/")).containsExactly(NAME);
                assertThat(files.find(NAME)).hasValue(content);
                assertThatThrownBy(() -> ShardEngine.open(directory.resolve("n3"), config))
                        .hasMessageContaining("in use");
            }
        }
    }

    private DiskFiles files() {
        return new DiskFiles(nodes, keys);
    }

    private StreamManifest manifest() throws IOException {
        RangeListing listing = files().listing(FileStreamIds.ofName(NAME));
        return files().writes(listing.rest()).complete().getFirst().manifest();
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
