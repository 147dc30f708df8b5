package io.cyxcloud.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.archive.core.BaselineMarker;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ArchiveUnavailableException;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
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
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ArchiveExpiryTest {
    private static final long RETENTION_MS = 1_000;
    private static final Topic<ShardEvent> SHARDS = Topics.SHARD_EVENTS;
    private static final DiskId DISK = new DiskId("n0");

    private final Files store = new Files();
    private final FileArchive archive = new FileArchive(store, () -> this.generation);
    private final List<ShardEvent> state = new ArrayList<>();
    private final Set<String> lost = new HashSet<>();
    private Topic<?> topic = SHARDS;
    private long retentionMs = RETENTION_MS;
    private long generation;
    private long end;
    private long inKafka;

    @Test
    void aBaselineBecomesActiveAfterTheRetention() throws Exception {
        append(100);
        assertThat(expire(700)).isZero();
        append(800);
        assertThat(expire(1_600)).isZero();
        assertThat(archive.baseline(SHARDS, 0)).isEmpty();

        assertThat(expire(1_701)).isOne();
        assertThat(archive.baseline(SHARDS, 0)).contains(new Baseline(10, 700));
        assertThat(read(baselines())).containsExactly(state.getFirst());
        Baselines earlier = baselines();

        assertThat(expire(9_000)).isPositive();
        assertThat(read(baselines())).isEqualTo(state);
        assertThat(archive.end(SHARDS.baseName(), 0)).isEqualTo(end);
        assertThatThrownBy(() -> read(earlier)).isInstanceOf(ArchiveUnavailableException.class);

        store.stepsLeft = 0; // An idle archive needs no write, deletion or step.
        assertThat(expire(99_000)).isZero();
    }

    @Test
    void historyAndBaselinesAreBounded() throws Exception {
        for (long nowMs = 50; nowMs < 5_000; nowMs += 50) {
            append(nowMs);
            var _ = expire(nowMs);
            assertThat(archive.activeMs()).isBetween(nowMs - 1_600, Math.max(0, nowMs - 1_000));
            assertThat(store.list(FileArchive.BASELINES)).hasSizeLessThanOrEqualTo(3);
            assertThat(store.list(directory())).hasSizeLessThanOrEqualTo(1_600 / 50);
        }
    }

    @Test
    void recordsThatAreStillInKafkaDoNotExpire() throws Exception {
        append(100);
        append(100);
        inKafka = 1;
        var _ = expire(700);
        assertThat(expire(9_000)).isOne();
    }

    @Test
    void aLossActivatesTheFirstBaselineAfterIt() throws Exception {
        append(100);
        var _ = expire(700);
        lost.addAll(store.list(directory()));
        append(750);
        var _ = expire(800);
        assertThat(archive.baseline(SHARDS, 0)).contains(new Baseline(10, 700));

        lost.addAll(store.list("")); // as after the recovery of an old export
        state.removeFirst();
        var _ = expire(900);
        assertThat(baselines().completeSinceMs()).isEqualTo(901);
        assertThat(read(baselines())).isEqualTo(state);
    }

    @Test
    void anEndlessArchiveGetsABaselineOnlyAfterAGapAndKeepsItsFiles() throws Exception {
        retentionMs = 0;
        append(100);
        assertThat(expire(9_000)).isZero();
        assertThat(store.files).hasSize(1);

        end += 5;
        append(9_100);
        assertThat(expire(9_200)).isZero();
        assertThat(read(baselines())).isEqualTo(state);
        store.stepsLeft = 0;
        assertThat(expire(99_000)).isZero();
    }

    @Test
    void aReconciliationDropsOnlyTheBaselinesThatItMayContradict() throws Exception {
        topic = Topics.OBJECT_EVENTS;
        append(100);
        state.clear();
        var _ = expire(700);
        generation = 1;
        assertThat(expire(800)).isZero();
        inKafka = 1;
        var _ = expire(900);
        assertThat(archive.markers()).containsExactly(new BaselineMarker(900, 1, false));
    }

    @Test
    void readersWaitUntilABaselineAgreesWithTheRecoveredLog() throws Exception {
        topic = Topics.OBJECT_EVENTS;
        append(100);
        state.clear();
        var _ = expire(700) + expire(2_000);
        generation = 1;
        assertThatThrownBy(this::baselines).hasMessageContaining("since the recovery");
        var _ = expire(2_100);
        assertThat(archive.baseline(topic, 0)).contains(new Baseline(10, 700));

        // The events that were derived again have left Kafka before the leader looks.
        generation = 2;
        archive.add(directory(), 2, 5, end, 2_150, SegmentBuilder.encode(List.of()));
        var _ = expire(2_200);
        assertThat(archive.baseline(topic, 0)).contains(new Baseline(10, 2_200));
    }

    @Test
    void usageStatementsGetABaselineOfTheirIntactFilesAfterALoss() throws Exception {
        topic = Topics.USAGE_EVENTS;
        for (; end < 4; end++) {
            var record = new LoggedRecord(topic.baseName(), 0, end, 1, null, null, List.of());
            archive.add(directory(), 0, end, end + 1, 1, SegmentBuilder.encode(List.of(record)));
        }
        var _ = expire(9_000);
        assertThat(archive.markers()).isEmpty();

        lost.addAll(List.of(store.list("").get(1), store.list("").get(3)));
        var query = new LogArchive.Query(topic, 0, 1, end, 0);
        assertThatThrownBy(() -> archive.find(query)).hasMessage("damaged");
        var _ = expire(9_100);
        assertThat(archive.find(query).orElseThrow().from()).isEqualTo(2);
        List<Long> offsets = new ArrayList<>();
        baselines()
                .read(
                        new TopicPartition(topic.name(), 0),
                        records -> records.forEach(one -> offsets.add(one.offset())));
        assertThat(offsets).containsExactly(0L, 2L);
        store.stepsLeft = 0;
        assertThat(expire(99_000)).isZero();
    }

    @Test
    void aCrashAtAnyStepLosesNothing() throws Exception {
        append(100);
        var _ = expire(700);
        append(800);
        // The next baseline needs two files.
        state.addFirst(stored(Bytes.copyOf(new byte[4 << 20])));
        NavigableMap<String, byte[]> before = new TreeMap<>(store.files);

        boolean crashed = true;
        for (int steps = 0; crashed; steps++) {
            store.files.clear();
            store.files.putAll(before);
            store.stepsLeft = steps;
            try {
                var _ = expire(2_000) + expire(4_000);
                crashed = false;
            } catch (IOException e) {
                assertThat(e).hasMessage("killed");
            }
            long from = archive.baseline(SHARDS, 0).map(Baseline::end).orElse(0L);
            assertThat(archive.list(directory()).covers(from, end)).isTrue();
            if (from > 0) {
                assertThat(read(baselines())).hasSize(from == end ? 3 : 1);
            }
            store.stepsLeft = Integer.MAX_VALUE;
            var _ = expire(6_000) + expire(8_000);
            assertThat(read(baselines())).isEqualTo(state);
            assertThat(store.list(directory())).hasSize(1);
            assertThat(store.list(FileArchive.BASELINES)).hasSize(2);
        }
    }

    @Test
    void theAccessLogMayHaveGapsAndItsBaselineIsEmpty() throws Exception {
        topic = Topics.ACCESS_LOG;
        end = 5;
        append(100);
        var _ = expire(700);
        assertThat(archive.activeMs()).isZero();

        assertThat(expire(9_000)).isOne();
        assertThat(read(baselines())).isEmpty();
    }

    private record State(long timeMs, long offset, List<ShardEvent> events)
            implements BaselineSource.Snapshot {
        @Override
        public long end(Topic<?> topic, int partition) {
            return offset;
        }

        @Override
        public void read(Topic<?> topic, int partition, int count, BaselineSource.Sink sink)
                throws IOException {
            for (ShardEvent event : events) {
                sink.accept(event);
            }
        }
    }

    private int expire(long nowMs) throws IOException, InterruptedException {
        return new ArchiveExpiry(
                        store,
                        Duration.ofMillis(retentionMs),
                        generation,
                        () -> new State(nowMs, end, state),
                        store::step)
                .expire(
                        List.of(new ArchiveExpiry.Live(topic, 0, 1, end - inKafka)),
                        () -> nowMs,
                        lost);
    }

    /** Archives ten offsets that add one shard to the state. */
    private void append(long atMs) throws IOException {
        archive.add(directory(), 0, end, end + 10, atMs, SegmentBuilder.encode(List.of()));
        state.add(stored(Bytes.EMPTY));
        end += 10;
    }

    private String directory() {
        return FileArchive.directory(topic.baseName(), 0);
    }

    private Baselines baselines() throws IOException {
        return new Baselines(
                new FileArchive(store),
                Map.of(
                        new TopicPartition(topic.name(), 0),
                        archive.baseline(topic, 0).orElseThrow()));
    }

    private List<ShardEvent> read(Baselines baselines) {
        var decoder = RecordDecoder.strict(SHARDS, () -> 1);
        List<ShardEvent> events = new ArrayList<>();
        baselines.read(
                new TopicPartition(topic.name(), 0),
                records -> records.forEach(one -> events.add(decoder.read(one).orElseThrow())));
        return events;
    }

    private ShardEvent stored(Bytes hash) {
        var chunk = new ChunkId(new StreamId(new UUID(1, end)), 0);
        return new ShardStored(new ShardId(chunk, 0), DISK, 1, hash, 1);
    }

    /** Fails after a number of changes. */
    private final class Files implements BackupStore {
        private final NavigableMap<String, byte[]> files = new TreeMap<>();
        private int stepsLeft = Integer.MAX_VALUE;

        @Override
        public Optional<byte[]> find(String name) throws IOException {
            if (lost.contains(name)) {
                throw new OperatorException("damaged");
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
            files.remove(name);
        }

        private void step() throws IOException {
            if (stepsLeft-- <= 0) {
                throw new IOException("killed");
            }
        }
    }
}
