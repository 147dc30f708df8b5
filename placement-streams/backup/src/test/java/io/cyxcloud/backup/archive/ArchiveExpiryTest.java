package io.cyxcloud.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.log.ArchiveUnavailableException;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveExpiryTest {
    private static final long RETENTION_MS = 1_000;
    private static final Topic<ShardEvent> SHARDS = Topics.SHARD_EVENTS;
    private static final DiskId DISK = new DiskId("n0");

    private final Files store = new Files();
    private final FileArchive archive = new FileArchive(store);
    private final List<Object> livePlacements = new ArrayList<>();
    private Duration overlap = Duration.ZERO;
    private long truncatedBefore = Long.MAX_VALUE;

    @TempDir private Path directory;

    @Test
    void aBaselineKeepsOnlyLiveRecordsAndIsRewrittenRarely() throws Exception {
        append(SHARDS, 100, List.of(stored(0), stored(1), deleted(0)));
        append(SHARDS, 200, List.of(stored(2)));
        append(SHARDS, 5_000, List.of(deleted(1), stored(3)));

        assertThat(expire(1_300)).as("expired for less than a quarter of the retention").isZero();
        assertThat(expire(1_400)).isEqualTo(2);
        assertThat(archive.baseline(SHARDS, 0)).contains(new Baseline(4, 200));
        assertThat(baseline(SHARDS)).containsExactly(1L, 3L);
        Baselines earlier = baselines(SHARDS);

        assertThat(expire(9_000)).isEqualTo(2);
        assertThat(baseline(SHARDS)).containsExactly(3L, 5L);
        assertThat(archive.end(SHARDS.baseName(), 0)).isEqualTo(6);
        assertThatThrownBy(() ->
                        new Baselines(new FileArchive(store), earlier.byPartition())
                                .read(partition(SHARDS), _ -> {}))
                .isInstanceOf(ArchiveUnavailableException.class);
        assertThat(directory).isEmptyDirectory();

        store.stepsLeft = 0; // An idle archive needs no write, deletion or step.
        assertThat(expire(99_000)).isZero();
    }

    @Test
    void aRecentExportFindsItsFilesAndAnOlderOneIsRecognized() throws Exception {
        overlap = Duration.ofMillis(RETENTION_MS / 4);
        Map<Long, PartitionFiles> exports = new TreeMap<>();
        for (long nowMs = 50; nowMs < 3_000; nowMs += 50) {
            append(SHARDS, nowMs, List.of(stored((int) nowMs)));
            var _ = expire(nowMs);
            PartitionFiles current = PartitionFiles.list(archive, SHARDS, 0);
            exports.put(nowMs, current);
            assertThat(
                            current.segments()
                                    .expired(nowMs - 3 * RETENTION_MS / 2 - 50, Long.MAX_VALUE))
                    .isEmpty();
            assertThat(current.baseline().latestMs())
                    .isLessThanOrEqualTo(Math.max(0, nowMs - RETENTION_MS));
            for (var export : exports.entrySet()) {
                PartitionFiles known = export.getValue();
                boolean isLost =
                        catchThrowable(() -> {
                            known.readBaseline(_ -> {});
                            known.readSegments(Long.MAX_VALUE, _ -> {});
                        })
                                != null;
                assertThat(ArchiveExpiry.hasReplacedSince(store, export.getKey()))
                        .isEqualTo(isLost);
                assertThat(isLost && nowMs - export.getKey() <= overlap.toMillis()).isFalse();
            }
        }
        assertThat(ArchiveExpiry.hasReplacedSince(store, 1_000)).isTrue();
    }

    @Test
    void recordsThatAreStillInKafkaDoNotExpire() throws Exception {
        append(SHARDS, 100, List.of(stored(0)));
        append(SHARDS, 100, List.of(stored(1), stored(2)));
        truncatedBefore = 2;

        assertThat(expire(9_000)).isEqualTo(1);
        assertThat(archive.baseline(SHARDS, 0)).contains(new Baseline(1, 100));
    }

    @Test
    void aCrashAtAnyStepLosesNothing() throws Exception {
        int count = 4;
        Bytes large = Bytes.copyOf(new byte[2 << 20]); // The baseline needs two files.
        append(SHARDS, 100, List.of(stored(0)));
        assertThat(expire(9_000)).isEqualTo(1);
        append(SHARDS, 200, IntStream.range(1, count).mapToObj(i -> stored(i, large)).toList());
        append(SHARDS, 300, List.of(deleted(0)));
        NavigableMap<String, byte[]> before = new TreeMap<>(store.files);

        boolean crashed = true;
        for (int steps = 0; crashed; steps++) {
            store.files.clear();
            store.files.putAll(before);
            store.covered.addAll(before.keySet());
            store.stepsLeft = steps;
            try {
                var _ = expire(9_000);
                crashed = false;
                assertThat(archive.listBaselines(SHARDS, 0).names(count + 1)).hasSize(2);
            } catch (IOException e) {
                assertThat(e).hasMessage("killed");
                var files = PartitionFiles.list(archive, SHARDS, 0);
                assertThat(files.segments().covers(files.baseline().end(), count + 1)).isTrue();
            }
            store.stepsLeft = Integer.MAX_VALUE;
            var _ = expire(9_000);
            assertThat(baseline(SHARDS)).isEqualTo(LongStream.range(1, count).boxed().toList());
            assertThat(store.list(FileArchive.directory(SHARDS.baseName(), 0))).hasSize(1);
            assertThat(archive.listBaselines(SHARDS, 0).endsBefore(count + 1)).isEmpty();
        }
    }

    @Test
    void aReleaseOutlivesItsPlacement() throws Exception {
        append(Topics.PLACEMENTS, 100, List.of(placed(0), placed(1)));
        livePlacements.add(placed(2));
        append(
                Topics.CHUNK_EVENTS,
                100,
                List.of(
                        new ChunkComplete(chunk(0)),
                        new ChunkComplete(chunk(1)),
                        new ChunkReleased(chunk(1)),
                        new ChunkReleased(chunk(2))));
        var _ = expire(9_000);
        assertThat(baseline(Topics.PLACEMENTS)).containsExactly(0L);
        assertThat(baseline(Topics.CHUNK_EVENTS)).containsExactly(0L, 2L, 3L);

        livePlacements.clear();
        append(Topics.PLACEMENTS, 200, List.of(placed(2)));
        append(Topics.CHUNK_EVENTS, 200, List.of(new ChunkComplete(chunk(0))));
        var _ = expire(9_000);
        assertThat(baseline(Topics.PLACEMENTS)).containsExactly(0L);
        assertThat(baseline(Topics.CHUNK_EVENTS)).containsExactly(3L, 4L);

        append(Topics.CHUNK_EVENTS, 300, List.of(new ChunkComplete(chunk(0))));
        var _ = expire(9_000);
        assertThat(baseline(Topics.CHUNK_EVENTS)).containsExactly(5L);
    }

    @Test
    void afterAPermanentLossFilesExpireWithoutAWrongBaseline() throws Exception {
        append(SHARDS, 100, List.of(stored(0)));
        var _ = expire(9_000);
        append(SHARDS, 200, List.of(deleted(0)));
        String last = store.list(FileArchive.directory(SHARDS.baseName(), 0)).getLast();
        store.find(last).orElseThrow()[9] ^= 1;

        for (int round = 0; round < 2; round++) {
            assertThat(expire(9_000)).isPositive();
            assertThat(archive.baseline(SHARDS, 0)).isEmpty();
            assertThat(store.files).as("the end marker").hasSize(1);
            append(SHARDS, 300, List.of(stored(1)));
        }
    }

    @Test
    void aFileThatCannotBeReadNowIsNotTakenForLost() throws Exception {
        append(SHARDS, 100, List.of(stored(0)));
        store.isDown = true;
        assertThatThrownBy(() -> expire(9_000)).hasMessage("down");

        store.isDown = false;
        assertThat(expire(9_000)).isOne();
        assertThat(baseline(SHARDS)).containsExactly(0L);
    }

    @Test
    void theAccessLogRecordsOnlyTheTimeOfItsExpiredRequests() throws Exception {
        byte[] file = SegmentBuilder.encode(List.of());
        archive.add(FileArchive.directory(Topics.ACCESS_LOG.baseName(), 0), 0, 5, 9, 100, file);

        assertThat(expire(9_000)).isEqualTo(1);
        assertThat(baseline(Topics.ACCESS_LOG)).isEmpty();
        assertThat(baselines(Topics.ACCESS_LOG).completeSinceMs()).isEqualTo(101);
    }

    private int expire(long nowMs) throws IOException, InterruptedException {
        var log =
                new ArchiveExpiry.LiveLog() {
                    @Override
                    public int partitionCount(Topic<?> topic) {
                        return 1;
                    }

                    @Override
                    public long start(Topic<?> topic, int partition) {
                        return truncatedBefore;
                    }

                    @Override
                    public void read(Topic<?> topic, int partition, Consumer<Object> sink) {
                        livePlacements.forEach(sink);
                    }
                };
        return new ArchiveExpiry(
                        store,
                        Duration.ofMillis(RETENTION_MS),
                        overlap,
                        directory.resolve("scratch"),
                        () -> {},
                        store::cover)
                .expire(log, () -> nowMs);
    }

    private <T> void append(Topic<T> topic, long atMs, List<? extends T> events)
            throws IOException {
        long from = archive.end(topic.baseName(), 0);
        AvroCodec<T> codec = AvroCodec.strict(topic.valueType());
        List<LoggedRecord> records = new ArrayList<>();
        for (T event : events) {
            Bytes value = Bytes.copyOf(codec.encode(event));
            long offset = from + records.size();
            records.add(
                    new LoggedRecord(
                            topic.baseName(), 0, offset, atMs, Bytes.EMPTY, value, List.of()));
        }
        byte[] file = SegmentBuilder.encode(records);
        archive.add(
                FileArchive.directory(topic.baseName(), 0),
                0,
                from,
                from + events.size(),
                atMs,
                file);
    }

    private Baselines baselines(Topic<?> topic) throws IOException {
        return new Baselines(
                new FileArchive(store),
                Map.of(partition(topic), archive.baseline(topic, 0).orElseThrow()));
    }

    /** Returns the offsets in a baseline, as a reader receives them. */
    private List<Long> baseline(Topic<?> topic) throws IOException {
        List<Long> offsets = new ArrayList<>();
        baselines(topic)
                .read(partition(topic), records -> records.forEach(r -> offsets.add(r.offset())));
        return offsets;
    }

    private static TopicPartition partition(Topic<?> topic) {
        return new TopicPartition(topic.name(), 0);
    }

    private static ChunkId chunk(int number) {
        return new ChunkId(new StreamId(new UUID(1, number)), 0);
    }

    private static ShardEvent stored(int number) {
        return stored(number, Bytes.EMPTY);
    }

    private static ShardEvent stored(int number, Bytes hash) {
        return new ShardStored(new ShardId(chunk(number), 0), DISK, 1, hash, 1);
    }

    private static ShardEvent deleted(int number) {
        return new ShardDeleted(new ShardId(chunk(number), 0), DISK, 1);
    }

    private static ChunkPlaced placed(int number) {
        List<DiskId> disks = IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList();
        return new ChunkPlaced(
                chunk(number),
                "COMPACT",
                RedundancyScheme.RS_4_2,
                1,
                4_000,
                1_000,
                disks,
                1,
                0,
                List.of());
    }

    /** Fails after a number of changes, and checks that a recovery would know the baselines. */
    private static final class Files implements BackupStore {
        private final NavigableMap<String, byte[]> files = new TreeMap<>();
        private final Set<String> covered = new HashSet<>();
        private boolean isDown;
        private int stepsLeft = Integer.MAX_VALUE;

        void cover() throws IOException {
            step();
            covered.addAll(files.keySet());
        }

        @Override
        public Optional<byte[]> find(String name) throws IOException {
            if (isDown) {
                throw new IOException("down");
            }
            return Optional.ofNullable(files.get(name));
        }

        @Override
        public boolean create(String name, byte[] content) throws IOException {
            step();
            return files.putIfAbsent(name, content) == null;
        }

        @Override
        public List<String> list(String prefix) {
            return files.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
        }

        @Override
        public void delete(String name) throws IOException {
            step();
            assertThat(files.keySet())
                    .filteredOn(file -> file.contains("/baseline-"))
                    .filteredOn(file -> !file.matches(".*-(\\d{18})-\\1-.*")) // without markers
                    .isSubsetOf(covered);
            files.remove(name);
        }

        private void step() throws IOException {
            if (stepsLeft-- <= 0) {
                throw new IOException("killed");
            }
        }
    }
}
