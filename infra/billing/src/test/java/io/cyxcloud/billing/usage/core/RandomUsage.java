package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Generates a random multi-day log and computes the expected usage by brute force, following every
 * byte through time.
 */
final class RandomUsage {
    static final Day FIRST = new Day("2026-02-27");
    static final int DAYS = 5;

    private static final int KEYS = 6;
    private static final int DISKS = 4;
    private static final int STEP_MS_MAX = 900_000;

    record TimedEvent(long atMs, Object event) {}

    /** One account on one day. */
    private record Cell(Day day, AccountKind kind, String account) {}

    private static final class Sum {
        private BigInteger byteMs = BigInteger.ZERO;
        private long requestCount;
        private long bytes;
    }

    private final Random random;
    private final Map<BucketId, String> owners = new HashMap<>();
    private final Map<String, BucketId> buckets = new TreeMap<>();

    /** The stored sizes, keyed by version or part. */
    private final Map<BucketId, Map<List<Object>, Long>> held = new HashMap<>();

    private final Map<List<Object>, Long> nullSequences = new HashMap<>();
    private final Map<List<Object>, NavigableSet<Long>> sequences = new HashMap<>();
    private final Map<DiskId, Map<ShardId, Long>> shards = new HashMap<>();
    private final Set<DiskId> down = new HashSet<>();
    private final Map<Cell, Sum> sums = new HashMap<>();
    private long nowMs = FIRST.beginMs() - 2 * Day.LENGTH_MS;

    final List<TimedEvent> ownerEvents = new ArrayList<>();
    final List<List<TimedEvent>> partitions = new ArrayList<>();

    RandomUsage(Random random) {
        this.random = random;
        for (int i = 0; i < KEYS + DISKS + 2; i++) {
            partitions.add(new ArrayList<>());
        }
        for (int i = 0; i < DISKS; i++) {
            DiskEndpoint endpoint = new DiskEndpoint("localhost", 1);
            add(new DiskJoined(disk(i), new DiskLocation("d", "r"), endpoint, 1L << 40, nowMs));
        }
        while (nowMs < FIRST.plus(DAYS + 1).beginMs()) {
            step();
            advance(1 + random.nextInt(STEP_MS_MAX));
        }
    }

    /** Returns the expected statement of a full day. */
    UsageStatement statement(Day day) {
        TreeMap<String, AccountUsage> lines = new TreeMap<>();
        sums.forEach((cell, sum) -> {
            long byteHours = sum.byteMs.divide(BigInteger.valueOf(3_600_000)).longValueExact();
            if (cell.day.equals(day) && byteHours + sum.requestCount + sum.bytes > 0) {
                lines.put(
                        (cell.kind == AccountKind.TENANT ? "0" : "1") + cell.account,
                        new AccountUsage(
                                cell.kind, cell.account, byteHours, sum.requestCount, sum.bytes));
            }
        });
        return new UsageStatement(day, List.copyOf(lines.values()));
    }

    /** Interleaves the partitions randomly, keeping the order within each. */
    List<TimedEvent> interleaved(Random chance) {
        List<List<TimedEvent>> remaining = new ArrayList<>();
        partitions.stream()
                .filter(partition -> !partition.isEmpty())
                .forEach(partition -> remaining.add(new ArrayList<>(partition.reversed())));
        List<TimedEvent> all = new ArrayList<>();
        while (!remaining.isEmpty()) {
            List<TimedEvent> next = remaining.get(chance.nextInt(remaining.size()));
            all.add(next.removeLast());
            if (next.isEmpty()) {
                remaining.remove(next);
            }
        }
        return all;
    }

    private void advance(long ms) {
        long endMs = nowMs + ms;
        while (nowMs < endMs) {
            long untilMs = Math.min(endMs, Day.of(nowMs).plus(1).beginMs());
            long passed = untilMs - nowMs;
            held.forEach((bucket, objects) ->
                    hold(AccountKind.TENANT, owner(bucket), objects.values(), passed));
            shards.forEach((disk, of) -> {
                if (!down.contains(disk)) {
                    hold(AccountKind.DISK, disk.value(), of.values(), passed);
                }
            });
            nowMs = untilMs;
        }
    }

    private void hold(AccountKind kind, String account, Iterable<Long> sizes, long passedMs) {
        Sum sum = sum(kind, account);
        sizes.forEach(size -> sum.byteMs = sum.byteMs.add(BigInteger.valueOf(size * passedMs)));
    }

    private Sum sum(AccountKind kind, String account) {
        return sums.computeIfAbsent(new Cell(Day.of(nowMs), kind, account), _ -> new Sum());
    }

    private void step() {
        switch (random.nextInt(12)) {
            case 0 -> bucket();
            case 1 -> disk();
            case 2 -> request();
            case 3 -> heartbeat();
            case 4, 5, 6, 7 -> shard();
            default -> object();
        }
    }

    private void bucket() {
        String name = "b" + random.nextInt(3);
        BucketId existing = buckets.remove(name);
        if (existing != null) {
            held.remove(existing); // Incomplete uploads are deleted with their bucket.
            add(
                    new BucketDeleted(
                            command(),
                            name,
                            existing,
                            new DeletionId(id()),
                            nowMs,
                            RequestOrigin.UNKNOWN));
            return;
        }
        BucketId created = new BucketId(id()).visible();
        buckets.put(name, created);
        held.put(created, new HashMap<>());
        owners.put(created, "owner" + random.nextInt(2));
        add(
                new BucketCreated(
                        command(),
                        name,
                        created,
                        owner(created),
                        "",
                        nowMs,
                        false,
                        RequestOrigin.UNKNOWN));
    }

    private void disk() {
        DiskId disk = disk(random.nextInt(DISKS));
        add(down.remove(disk) ? new DiskReturned(disk, nowMs) : fail(disk));
    }

    private DiskEvent fail(DiskId disk) {
        down.add(disk);
        return new DiskFailed(disk, "silent", nowMs);
    }

    private void request() {
        String name = "b" + random.nextInt(3);
        int status = random.nextInt(4) == 0 ? 403 : 200;
        long bytes = random.nextInt(5_000);
        BucketId bucket = buckets.get(name);
        if (bucket == null) {
            return; // The last owner is billed in this case, which UsageFoldTest covers.
        }
        if (status == 200) {
            Sum sum = sum(AccountKind.TENANT, owner(bucket));
            sum.requestCount++;
            sum.bytes += bytes;
        }
        add(
                KEYS + DISKS,
                new AccessRecord(
                        "",
                        nowMs,
                        1,
                        "GET",
                        "get_object",
                        name,
                        "k",
                        "",
                        status,
                        "",
                        false,
                        0,
                        bytes,
                        "somebody",
                        "",
                        "",
                        false,
                        "",
                        4,
                        "",
                        ""));
    }

    private void heartbeat() {
        DiskId disk = disk(random.nextInt(DISKS));
        int count = random.nextInt(3);
        Sum sum = sum(AccountKind.DISK, disk.value());
        sum.requestCount += count;
        sum.bytes += count * 100L;
        add(
                KEYS + DISKS + 1,
                new Heartbeat(
                        disk,
                        new DiskLocation("d", "r"),
                        new DiskEndpoint("localhost", 1),
                        1,
                        0,
                        0,
                        1,
                        1,
                        "",
                        "",
                        nowMs,
                        "",
                        0,
                        0,
                        0,
                        0,
                        0,
                        count,
                        1,
                        count * 100L,
                        -1,
                        0,
                        0));
    }

    private void shard() {
        int stream = random.nextInt(DISKS);
        ChunkId chunk = new ChunkId(new StreamId(new UUID(0, stream)), random.nextInt(2));
        ShardId shard = new ShardId(chunk, random.nextInt(3));
        DiskId disk = disk(random.nextInt(DISKS));
        Map<ShardId, Long> of = shards.computeIfAbsent(disk, _ -> new HashMap<>());
        int size = 1 + random.nextInt(100_000);
        ShardEvent event =
                switch (random.nextInt(6)) {
                    case 0 -> new ShardDeleted(shard, disk, nowMs);
                    case 1 -> new ShardMissing(shard, disk, "reader", nowMs);
                    case 2 -> new ShardRetired(shard, disk, nowMs);
                    default -> new ShardStored(shard, disk, size, Bytes.EMPTY, nowMs);
                };
        if (event instanceof ShardStored) {
            of.put(shard, (long) size);
        } else {
            of.remove(shard);
        }
        add(KEYS + stream, event);
    }

    private void object() {
        if (buckets.isEmpty()) {
            return;
        }
        List<BucketId> all = List.copyOf(buckets.values());
        BucketId bucket = all.get(random.nextInt(all.size()));
        int partition = random.nextInt(KEYS);
        String key = "k" + partition;
        Map<List<Object>, Long> of = heldIn(bucket);
        long size = 1L + random.nextInt(1_000_000);
        boolean neverVersioned = bucket.value().getLeastSignificantBits() % 2 == 0;
        boolean isNull = neverVersioned || random.nextBoolean();
        NavigableSet<Long> used =
                sequences.computeIfAbsent(List.of(bucket, key), _ -> new TreeSet<>());
        // As in the decider, the sequence of a deleted newest version is used again.
        long number = neverVersioned ? 0 : used.isEmpty() ? 1 : used.last() + 1;
        List<Object> nullVersion = List.of(key);
        switch (random.nextInt(7)) {
            case 6 -> annotate(partition, bucket, key, size);
            case 0, 1 -> {
                of.remove(annotationsOf(isNull ? nullVersion : List.of(key, number)));
                of.put(isNull ? nullVersion : List.of(key, number), size);
                noteNull(bucket, key, number, isNull);
                add(
                        partition,
                        new ObjectCommitted(
                                command(),
                                bucket,
                                key,
                                version(size),
                                null,
                                number,
                                isNull,
                                RequestOrigin.UNKNOWN));
            }
            case 2 -> {
                if (neverVersioned) {
                    return;
                }
                if (isNull) {
                    of.remove(nullVersion);
                    of.remove(annotationsOf(nullVersion));
                }
                noteNull(bucket, key, number, isNull);
                add(
                        partition,
                        new DeleteMarkerCreated(
                                command(),
                                bucket,
                                key,
                                new VersionId(id()),
                                number,
                                isNull,
                                nowMs,
                                RequestOrigin.UNKNOWN));
            }
            case 3 -> delete(partition, bucket, key, of);
            case 4 -> {
                UploadPart part =
                        UploadPart.ofOneStream(
                                1 + random.nextInt(3), "", nowMs, Map.of(), manifest(size));
                of.put(List.of("upload", key, part.number()), size);
                add(
                        partition,
                        new PartCommitted(
                                bucket, key, upload(bucket, key), part, RequestOrigin.UNKNOWN));
            }
            default -> {
                for (int part = 1; part <= 3; part++) {
                    of.remove(List.<Object>of("upload", key, part));
                }
                add(
                        partition,
                        new UploadAborted(
                                bucket, key, upload(bucket, key), nowMs, RequestOrigin.UNKNOWN));
            }
        }
    }

    private void annotate(int partition, BucketId bucket, String key, long totalBytes) {
        List<List<Object>> versions =
                heldIn(bucket).keySet().stream()
                        .filter(name -> name.getFirst().equals(key))
                        .toList();
        if (!versions.isEmpty()) {
            List<Object> version = versions.get(random.nextInt(versions.size()));
            long number =
                    version.getLast() instanceof Long sequence
                            ? sequence
                            : nullSequences.getOrDefault(List.<Object>of(bucket, key), 0L);
            heldIn(bucket).put(annotationsOf(version), totalBytes);
            add(
                    partition,
                    new AnnotationsChanged(
                            bucket,
                            key,
                            new VersionId(id()),
                            number,
                            List.of(),
                            null,
                            List.of(),
                            totalBytes,
                            RequestOrigin.UNKNOWN));
        }
    }

    private static List<Object> annotationsOf(List<Object> version) {
        return List.of("annotations", version);
    }

    private void noteNull(BucketId bucket, String key, long number, boolean isNull) {
        NavigableSet<Long> used =
                Objects.requireNonNull(sequences.get(List.<Object>of(bucket, key)));
        Long replaced = isNull ? nullSequences.put(List.of(bucket, key), number) : null;
        if (replaced != null) {
            used.remove(replaced);
        }
        used.add(number);
    }

    private void delete(int partition, BucketId bucket, String key, Map<List<Object>, Long> of) {
        List<List<Object>> versions =
                of.keySet().stream().filter(name -> name.getFirst().equals(key)).toList();
        if (versions.isEmpty()) {
            return;
        }
        List<Object> gone = versions.get(random.nextInt(versions.size()));
        of.remove(gone);
        of.remove(annotationsOf(gone));
        long number =
                gone.getLast() instanceof Long sequenceOf
                        ? sequenceOf
                        : Objects.requireNonNull(
                                nullSequences.remove(List.<Object>of(bucket, key)));
        Objects.requireNonNull(sequences.get(List.<Object>of(bucket, key))).remove(number);
        add(
                partition,
                new ObjectDeleted(
                        bucket, key, new VersionId(id()), nowMs, number, RequestOrigin.UNKNOWN));
    }

    private String owner(BucketId bucket) {
        return owners.getOrDefault(bucket, "");
    }

    private Map<List<Object>, Long> heldIn(BucketId bucket) {
        return held.computeIfAbsent(bucket, _ -> new HashMap<>());
    }

    private static UploadId upload(BucketId bucket, String key) {
        return new UploadId(new UUID(bucket.value().getLeastSignificantBits(), key.hashCode()));
    }

    private static ObjectVersion version(long size) {
        return new ObjectVersion(
                new ObjectIdentity(new VersionId(new UUID(0, 1)), 0),
                ObjectContent.withoutParts(
                        "", Map.of(), new ObjectBody.Streamed(List.of(manifest(size)))),
                ObjectAttributes.DEFAULT);
    }

    private static StreamManifest manifest(long size) {
        WrappedKey key = new WrappedKey("k", Bytes.EMPTY, Bytes.copyOf(new byte[8]));
        return StreamManifest.uniform(new StreamId(new UUID(0, 1)), 1 << 20, 1, size, key);
    }

    private CommandId command() {
        return new CommandId(id());
    }

    private UUID id() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    private void add(int partition, Object event) {
        partitions.get(partition).add(new TimedEvent(nowMs, event));
    }

    private void add(BucketEvent event) {
        ownerEvents.add(new TimedEvent(nowMs, event));
    }

    private void add(DiskEvent event) {
        ownerEvents.add(new TimedEvent(nowMs, event));
    }
}
