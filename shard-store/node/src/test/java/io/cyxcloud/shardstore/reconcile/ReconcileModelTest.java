package io.cyxcloud.shardstore.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.testkit.Seeds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Reconciles random disks with random metadata. Around every call, shards may be stored or deleted
 * while the node's publisher lags. The last event in the log must still match the disk.
 */
class ReconcileModelTest {
    private static final DiskId DISK = new DiskId("n1");
    private static final int SIZE = 10;
    private static final ShardStat STAT = new ShardStat(SIZE, Bytes.copyOf(new byte[32]));
    private static final int PARTITIONS = 3;
    private static final ReconcileLimits LIMITS =
            new ReconcileLimits(
                    Duration.ofDays(1), Duration.ZERO, Integer.MAX_VALUE, Duration.ofSeconds(5));

    /** Simulates the node, its event log and the metadata fold. */
    private static final class World
            implements LocalShards, MetadataInventory.Source, ShardEventSink, ReconcileSleeper {
        final Random random;
        final List<ShardId> ids = new ArrayList<>();
        final TreeMap<ShardId, ShardStat> disk = new TreeMap<>(ShardRange.ORDER);
        final Set<ShardId> corrupt = new HashSet<>();
        final TreeMap<ShardId, ShardState> rows = new TreeMap<>(ShardRange.ORDER);
        final Set<StreamId> released = new HashSet<>();
        final Queue<ShardEvent> unpublished = new ArrayDeque<>();
        final Set<ShardId> reported = new HashSet<>();
        final List<ShardEvent> reportedEvents = new ArrayList<>();
        boolean concurrentChanges = true;

        World(Random random, int streams) {
            this.random = random;
            for (int i = 0; i < streams; i++) {
                StreamId stream = new StreamId(new UUID(random.nextLong(), random.nextLong()));
                for (int shard = 0; shard < 4; shard++) {
                    ids.add(new ShardId(new ChunkId(stream, random.nextInt(3)), shard));
                }
                if (random.nextInt(8) == 0) {
                    released.add(stream);
                }
            }
            for (ShardId id : ids) {
                if (random.nextInt(10) > 2) {
                    disk.put(id, STAT);
                }
                int roll = random.nextInt(10);
                if (roll < 7) {
                    rows.put(id, ShardState.STORED);
                } else if (roll < 9) {
                    rows.put(id, roll == 7 ? ShardState.GONE : ShardState.NOT_SEEN);
                }
                if (rows.get(id) == ShardState.GONE && random.nextBoolean()) {
                    corrupt.add(id);
                }
            }
        }

        private void simulateActivity() {
            if (!concurrentChanges) {
                return;
            }
            ShardId id = ids.get(random.nextInt(ids.size()));
            switch (random.nextInt(6)) {
                case 0 -> {
                    disk.put(id, STAT);
                    corrupt.remove(id);
                    unpublished.add(new ShardStored(id, DISK, SIZE, STAT.blake3(), 0));
                }
                case 1 -> {
                    disk.remove(id);
                    corrupt.remove(id);
                    unpublished.add(new ShardDeleted(id, DISK, 0));
                }
                default -> publishOne();
            }
        }

        void publishOne() {
            ShardEvent next = unpublished.poll();
            if (next != null) {
                fold(next);
            }
        }

        private void fold(ShardEvent event) {
            rows.put(
                    event.shard(),
                    switch (event) {
                        case ShardStored _ -> ShardState.STORED;
                        case ShardMissing _, ShardCorrupt _, ShardDeleted _, ShardRetired _ ->
                                ShardState.GONE;
                    });
        }

        @Override
        public ShardPage list(ShardRange range, int countMax) {
            simulateActivity();
            List<ShardPage.Entry> page = new ArrayList<>();
            int count = 1 + random.nextInt(5);
            for (var entry : disk.entrySet()) {
                if (range.contains(entry.getKey())) {
                    if (page.size() == count) {
                        return new ShardPage(page, true);
                    }
                    page.add(new ShardPage.Entry(entry.getKey(), entry.getValue()));
                }
            }
            return new ShardPage(page, false);
        }

        @Override
        public Optional<ShardStat> stat(ShardId shard) {
            simulateActivity();
            Optional<ShardStat> found = Optional.ofNullable(disk.get(shard));
            simulateActivity();
            return found;
        }

        @Override
        public ShardStat verify(ShardId shard) {
            simulateActivity();
            if (corrupt.contains(shard)) {
                throw new ShardException(ShardFailure.CORRUPT, "flipped");
            }
            return stat(shard).orElseThrow(() -> new ShardException(ShardFailure.NOT_FOUND, ""));
        }

        @Override
        public long checksum() {
            return 1; // never that of the metadata
        }

        @Override
        public void holdEvents(Duration time) {}

        @Override
        public int partitions() {
            return PARTITIONS;
        }

        @Override
        public MetadataInventory.Page held(int partition, @Nullable ChunkId from, int chunksMax) {
            simulateActivity();
            List<HeldShard> page = new ArrayList<>();
            int chunks = Math.min(chunksMax, 1 + random.nextInt(3));
            @Nullable ChunkId last = null;
            for (var row : rows.entrySet()) {
                ChunkId chunk = row.getKey().chunk();
                StreamId stream = chunk.stream();
                boolean here =
                        RecordKeys.partition(RecordKeys.ofStream(stream), PARTITIONS) == partition;
                boolean before =
                        from != null
                                && ShardRange.ORDER.compare(row.getKey(), new ShardId(from, 0)) < 0;
                if (!here || before) {
                    continue;
                }
                if (!chunk.equals(last) && chunks-- == 0) {
                    return new MetadataInventory.Page(page, chunk, 0);
                }
                last = chunk;
                page.add(
                        new HeldShard(
                                row.getKey(), row.getValue(), released.contains(stream), SIZE));
            }
            simulateActivity();
            return new MetadataInventory.Page(page, null, 0);
        }

        @Override
        public CompletableFuture<?> publish(ShardEvent event) {
            simulateActivity();
            fold(event);
            reported.add(event.shard());
            reportedEvents.add(event);
            simulateActivity();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<?> publish(Heartbeat heartbeat) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void await(Duration pause) {
            simulateActivity();
        }

        ReconcileRound.Outcome round() {
            return newRound().run();
        }

        ReconcileRound newRound() {
            return new ReconcileRound(
                    DISK,
                    this,
                    new MetadataInventory(this),
                    this,
                    InstantSource.system(),
                    LIMITS,
                    this);
        }

        /** Stops concurrent changes and lets the publisher catch up. */
        void quiesce() {
            concurrentChanges = false;
            while (!unpublished.isEmpty()) {
                publishOne();
            }
        }

        void assertAgreed(Set<ShardId> shards, String when) {
            for (ShardId id : shards) {
                if (!released.contains(id.chunk().stream()) && !corrupt.contains(id)) {
                    assertThat(rows.get(id) == ShardState.STORED)
                            .as("%s: %s is counted", when, id)
                            .isEqualTo(disk.containsKey(id));
                }
            }
        }
    }

    @Test
    void lastEventMatchesDisk() {
        long seed = Seeds.next();
        for (int i = 0; i < 300; i++) {
            World world = new World(new Random(seed + i), 12);
            world.round();
            world.quiesce();
            world.assertAgreed(world.reported, "reported shards, seed " + (seed + i));

            world.reported.clear();
            world.round();
            world.assertAgreed(Set.copyOf(world.ids), "after a quiet round, seed " + (seed + i));

            assertThat(world.round().differing())
                    .as("differences left, seed %d", seed + i)
                    .isZero();
        }
    }

    @Test
    void lastEventMatchesDiskAfterAMassLoss() {
        long seed = Seeds.next();
        World world = new World(new Random(seed), 800);
        world.disk.clear();
        var _ = world.newRound().reportLost();
        world.quiesce();
        world.assertAgreed(world.reported, "seed " + seed);
    }

    @Test
    void startAcknowledgesPlacedShardsButLeavesOthersForSalvage() {
        World world = quietWorld(40);
        List<ShardId> unacknowledged =
                world.disk.keySet().stream()
                        .filter(id -> world.rows.get(id) == ShardState.NOT_SEEN)
                        .toList();

        var _ = world.newRound().reportLost();

        assertThat(world.reportedEvents)
                .filteredOn(ShardStored.class::isInstance)
                .extracting(ShardEvent::shard)
                .isNotEmpty()
                .isEqualTo(unacknowledged);
    }

    @Test
    void doesNotPublishCorruptShardsAsStored() {
        World world = new World(new Random(1), 20);
        world.concurrentChanges = false;
        world.round();
        assertThat(world.corrupt).isNotEmpty();
        assertThat(world.reportedEvents)
                .filteredOn(ShardStored.class::isInstance)
                .extracting(ShardEvent::shard)
                .doesNotContainAnyElementsOf(world.corrupt);
    }

    @Test
    void publishesNothingToForeignLog() {
        for (int streams : new int[] {1, 400}) {
            World world = quietWorld(streams);
            world.disk.put(world.ids.getFirst(), STAT);
            world.rows.clear();
            assertForeign(world);
            assertThat(world.reportedEvents).as("%d streams", streams).isEmpty();
        }
    }

    @Test
    void withholdsUnknownShardsWhenMostAreUnknown() {
        for (int onDisk : new int[] {2 * ReconcileRound.UNKNOWN_COUNT_MIN - 1, 1_500}) {
            World world = quietWorld(400);
            Set<ShardId> unknown = populateWithUnknownShards(world, onDisk, onDisk / 2 + 1);
            ShardId lost = world.ids.getLast();
            world.rows.put(lost, ShardState.STORED);
            assertForeign(world);
            assertThat(world.reported)
                    .as("missing shards are still reported")
                    .containsExactly(lost);
            assertThat(world.rows.keySet()).doesNotContainAnyElementsOf(unknown);
        }
    }

    @Test
    void publishesUnknownShardsWhenMostAreKnown() {
        World few = quietWorld(10);
        Set<ShardId> one = populateWithUnknownShards(few, 2, 1);
        few.round();
        assertThat(few.reported).isEqualTo(one);

        World many = quietWorld(400);
        Set<ShardId> strays = populateWithUnknownShards(many, 1_500, 700);
        many.round();
        assertThat(many.reported).isEqualTo(strays);
        assertThat(many.round().differing()).isZero();
    }

    private static World quietWorld(int streams) {
        World world = new World(new Random(1), streams);
        world.concurrentChanges = false;
        world.released.clear();
        world.corrupt.clear();
        return world;
    }

    /**
     * Resets the world to {@code onDisk} shards, of which {@code count} are unknown to the
     * metadata, and returns the unknown ones.
     */
    private static Set<ShardId> populateWithUnknownShards(World world, int onDisk, int count) {
        world.disk.clear();
        world.rows.clear();
        List<ShardId> ids = world.ids.stream().distinct().limit(onDisk).toList();
        Set<ShardId> unknown = new HashSet<>(ids.subList(0, count));
        for (ShardId id : ids) {
            world.disk.put(id, STAT);
            if (!unknown.contains(id)) {
                world.rows.put(id, ShardState.STORED);
            }
        }
        return unknown;
    }

    private static void assertForeign(World world) {
        for (int round = 0; round < 10; round++) {
            assertThatThrownBy(world::round).isInstanceOf(ForeignLogException.class);
        }
    }
}
