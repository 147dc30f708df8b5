package io.cyxcloud.placement.projection;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.usage.UsageEvent.UsageRecorded;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.model.RandomCommands;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** A random log of every projected topic. Object events come from the real deciders. */
final class RandomLog {
    static final int PARTITIONS = 2;
    private static final Day DAY = new Day("2026-12-21");
    private static final List<DiskId> DISKS =
            IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList();

    private final Random random;

    /**
     * Uses one object partition, because upload ids come from a small set and may recur with
     * different keys.
     */
    private final SimulatedPlacement placement = new SimulatedPlacement(1);

    final RoutedMetadata metadata =
            new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10));
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records =
            new LinkedHashMap<>();
    private long timeMs = 1_700_000_000_000L;

    /**
     * Generates a log.
     *
     * @param count the approximate number of records in each of the busier topics
     */
    RandomLog(Random random, int count) {
        this.random = random;
        objects(count);
        for (int i = 0; i < count; i++) {
            chunk();
            repair();
        }
        for (int i = 0; i < count / 10; i++) {
            miscellaneous(i);
        }
    }

    /** Returns all records, randomly interleaved but in order within each partition. */
    List<ConsumerRecord<byte[], byte[]>> interleaved(Random order) {
        List<List<ConsumerRecord<byte[], byte[]>>> remaining = new ArrayList<>();
        records.values().forEach(partition -> remaining.add(new ArrayList<>(partition.reversed())));
        List<ConsumerRecord<byte[], byte[]>> all = new ArrayList<>();
        while (!remaining.isEmpty()) {
            int index = order.nextInt(remaining.size());
            all.add(remaining.get(index).removeLast());
            if (remaining.get(index).isEmpty()) {
                remaining.remove(index);
            }
        }
        return all;
    }

    private void objects(int count) {
        RandomCommands commands = new RandomCommands(random);
        for (int i = 0; i < count; i++) {
            var command = commands.command(i);
            if (command instanceof ForKey forKey) {
                commands.remember(metadata.execute(forKey));
            } else {
                placement.append(Topics.OBJECT_COMMANDS, 0, new byte[0], command).join();
            }
        }
        placement.events(0).forEach(event -> add(Topics.OBJECT_EVENTS, 0, event));
        for (int i = 0; i < 30; i++) {
            BucketId bucket = new BucketId(Given.id(random.nextInt(9)));
            long size = i % 3; // The last one leaves a row.
            add(Topics.OBJECT_EVENTS, 0, new SharedSizeChanged(bucket, 0, size, size * i));
        }
    }

    private void chunk() {
        ChunkId chunk = new ChunkId(new StreamId(Given.id(random.nextInt(20))), random.nextInt(2));
        ShardId shard = new ShardId(chunk, random.nextInt(3));
        DiskId disk = disk();
        int partition = partition(chunk);
        switch (random.nextInt(12)) {
            case 0 ->
                    add(
                            Topics.PLACEMENTS,
                            partition,
                            new ChunkPlaced(
                                    chunk,
                                    "COMPACT",
                                    RedundancyScheme.RS_4_2,
                                    1,
                                    4_000,
                                    1_000,
                                    DISKS,
                                    timeMs,
                                    0,
                                    List.of()));
            case 1 ->
                    add(
                            Topics.PLACEMENTS,
                            partition,
                            new ShardRedirected(shard, disk, disk(), timeMs));
            case 2 -> add(Topics.CHUNK_EVENTS, partition, new QuorumSatisfied(chunk, 5));
            case 3 -> add(Topics.CHUNK_EVENTS, partition, new ChunkComplete(chunk));
            case 4 -> {
                ChunkLayout layout =
                        new ChunkLayout(
                                "COMPACT", RedundancyScheme.RS_4_2, 1, List.of(), List.of());
                add(
                        Topics.CHUNK_EVENTS,
                        partition,
                        new ChunkDegraded(chunk, List.of(1, 2, 3), 3, layout));
                add(Topics.CHUNK_EVENTS, partition, new ChunkLost(chunk, 3));
            }
            case 5 -> add(Topics.CHUNK_EVENTS, partition, new ChunkReleased(chunk));
            case 6 ->
                    add(
                            Topics.SHARD_EVENTS,
                            partition,
                            new ShardMissing(shard, disk, "reader", timeMs));
            case 7 ->
                    add(
                            Topics.SHARD_EVENTS,
                            partition,
                            new ShardCorrupt(shard, disk, "scrub", "block 3", timeMs));
            case 8 -> add(Topics.SHARD_EVENTS, partition, new ShardDeleted(shard, disk, timeMs));
            default ->
                    add(
                            Topics.SHARD_EVENTS,
                            partition,
                            new ShardStored(shard, disk, 1_000, Bytes.EMPTY, timeMs));
        }
    }

    private void repair() {
        ChunkId chunk = new ChunkId(new StreamId(Given.id(random.nextInt(20))), 0);
        ShardId shard = new ShardId(chunk, 0);
        switch (random.nextInt(3)) {
            case 0 ->
                    add(
                            Topics.REPAIR_COMMANDS,
                            partition(chunk),
                            RepairScheduled.of(
                                    chunk,
                                    List.of(new ShardTarget(0, disk()), new ShardTarget(2, disk())),
                                    "two lost",
                                    1,
                                    timeMs,
                                    timeMs + 60_000));
            case 1 ->
                    add(
                            Topics.REPAIR_EVENTS,
                            partition(chunk),
                            new ShardRelocated(shard, disk(), disk(), timeMs, List.of(1, 2)));
            default ->
                    add(
                            Topics.REPAIR_EVENTS,
                            partition(chunk),
                            new RepairFailed(shard, disk(), 2, "too \"late\"\\ {1,2}", timeMs));
        }
    }

    private void miscellaneous(int number) {
        BucketId bucket = new BucketId(Given.id(random.nextInt(9)));
        switch (random.nextInt(11)) {
            case 0 ->
                    add(
                            Topics.BUCKET_EVENTS,
                            0,
                            new BucketCreated(
                                    Given.command(number),
                                    "b",
                                    bucket,
                                    "me",
                                    "",
                                    timeMs,
                                    true,
                                    RequestOrigin.UNKNOWN));
            case 1 ->
                    add(
                            Topics.BUCKET_EVENTS,
                            0,
                            new BucketDeleted(
                                    Given.command(number),
                                    "b",
                                    bucket,
                                    Given.deletion(1),
                                    timeMs,
                                    RequestOrigin.UNKNOWN));
            case 2 ->
                    add(
                            Topics.IDENTITY_EVENTS,
                            0,
                            new UserCreated(
                                    Given.command(number), "u", "", "" + number % 5, true, timeMs));
            case 3 ->
                    add(
                            Topics.IDENTITY_EVENTS,
                            0,
                            new UserDeleted(Given.command(number), "u", "" + number % 5, timeMs));
            case 4 -> add(Topics.DISK_EVENTS, 0, new DiskFailed(disk(), "silent", timeMs));
            case 5 -> add(Topics.DISK_EVENTS, 0, new DiskReturned(disk(), timeMs));
            case 6 -> add(Topics.CLUSTER_MAP, 0, map(number));
            case 7 -> {
                AccountUsage usage = new AccountUsage(AccountKind.TENANT, "me", number, 2, 3);
                add(Topics.USAGE_EVENTS, 0, new UsageRecorded(Given.command(0), DAY, usage));
                add(Topics.USAGE_EVENTS, 0, new UsageRecorded(Given.command(1), DAY, usage));
            }
            case 8 ->
                    add(
                            Topics.USAGE_EVENTS,
                            0,
                            new DayClosed(
                                    Given.command(random.nextInt(2)), DAY, 1, Map.of(), timeMs));
            case 9 -> add(Topics.ACCESS_LOG, random.nextInt(PARTITIONS), request(number));
            default -> add(Topics.HEARTBEATS, 0, heartbeat(number));
        }
    }

    private AccessRecord request(int number) {
        return new AccessRecord(
                "r" + number,
                timeMs,
                1_000,
                "GET",
                "get_object",
                "b",
                "a\0b",
                "/b/a%00b",
                200,
                "",
                false,
                0,
                number,
                "me",
                "AK",
                "127.0.0.1",
                false,
                "curl",
                4,
                "",
                "");
    }

    private ClusterMap map(int epoch) {
        return new ClusterMap(
                epoch,
                DISKS.subList(0, 1 + random.nextInt(DISKS.size())).stream()
                        .map(disk ->
                                new DiskInfo(
                                        disk,
                                        new DiskLocation("dc1", "r" + random.nextInt(2)),
                                        new DiskEndpoint("127.0.0.1", 7_101),
                                        1L << 40,
                                        random.nextBoolean()
                                                ? DiskHealth.HEALTHY
                                                : DiskHealth.FAILED))
                        .toList());
    }

    private Heartbeat heartbeat(int sequence) {
        long usedBytes = random.nextInt(1_000_000);
        return new Heartbeat(
                disk(),
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("127.0.0.1", 7_101),
                1L << 40,
                usedBytes,
                0,
                1,
                sequence,
                "",
                "0.1",
                timeMs,
                "",
                0,
                0,
                0,
                0,
                usedBytes,
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    private DiskId disk() {
        return DISKS.get(random.nextInt(DISKS.size()));
    }

    private static int partition(ChunkId chunk) {
        return RecordKeys.partition(RecordKeys.ofStream(chunk.stream()), PARTITIONS);
    }

    private <T> void add(Topic<T> topic, int partition, T event) {
        List<ConsumerRecord<byte[], byte[]>> to =
                records.computeIfAbsent(
                        new TopicPartition(topic.name(), partition), _ -> new ArrayList<>());
        byte[] value = AvroCodec.forEvents(topic.valueType()).encode(event);
        to.add(
                new ConsumerRecord<>(
                        topic.name(),
                        partition,
                        to.size(),
                        timeMs++,
                        org.apache.kafka.common.record.TimestampType.CREATE_TIME,
                        0,
                        0,
                        new byte[0],
                        value,
                        RecordMarker.of(topic.name(), value),
                        java.util.Optional.empty()));
    }
}
