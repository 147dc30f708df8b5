package io.cyxcloud.ingest;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates in-memory disks with injectable faults, the event log, and the chunk directory derived
 * from it.
 */
final class SimulatedCluster implements ShardTransport, DataPathLog, ChunkDirectory, AutoCloseable {
    /** A fault injected into a disk. */
    enum Fault {
        /** Every request fails. */
        DOWN,
        /** Every request fails, and the cluster map shows the disk as failed. */
        KNOWN_DOWN,
        /** Requests fail with DISK_FULL. */
        FULL,
        /** Requests block until {@link #resumeHungDisks} is called. */
        HANGS
    }

    private record Stored(Bytes bytes, Bytes blake3) {}

    final List<DiskInfo> disks = new ArrayList<>();
    final Map<DiskId, Fault> faults = new ConcurrentHashMap<>();
    final Set<ShardId> failingChecksum = ConcurrentHashMap.newKeySet();
    final Set<ShardId> failingStats = ConcurrentHashMap.newKeySet();
    final List<ShardEvent> reports = Collections.synchronizedList(new ArrayList<>());

    /** The log time on which leases are based. */
    volatile long logMs = System.currentTimeMillis();

    final List<PlacementEvent> placements = Collections.synchronizedList(new ArrayList<>());
    final AtomicInteger requests = new AtomicInteger();
    final AtomicInteger locateCount = new AtomicInteger();
    volatile boolean logUnavailable;
    volatile boolean mispredicts;
    volatile int perMachineMax = 1;

    /** The scheme that fits STANDARD to this cluster. */
    volatile RedundancyScheme standardScheme = RedundancyScheme.RS_10_4;

    /** The streamed uploads that have been neither finished nor aborted. */
    final Set<ShardUpload> openUploads = ConcurrentHashMap.newKeySet();

    /** Replaces the streamed uploads to a disk. */
    final Map<DiskId, ShardUpload> scriptedUploads = new ConcurrentHashMap<>();

    final AtomicInteger consumedPieces = new AtomicInteger();
    final AtomicLong readBytes = new AtomicLong();
    final List<Integer> readSizes = Collections.synchronizedList(new ArrayList<>());

    private final Map<DiskId, Map<ShardId, Stored>> content = new ConcurrentHashMap<>();
    private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();

    /** The current generation of each re-encoded stream. */
    final Map<StreamId, Integer> generations = new ConcurrentHashMap<>();

    private final Random random;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    /** Simulates only the event log and the directory, for use with real disks. */
    SimulatedCluster(List<DiskInfo> disks, Random random) {
        this.random = random;
        this.disks.addAll(disks);
    }

    SimulatedCluster(int diskCount, Random random) {
        this.random = random;
        for (int i = 0; i < diskCount; i++) {
            disks.add(
                    new DiskInfo(
                            new DiskId("n" + i),
                            new DiskLocation("dc" + i % 4, "r" + i),
                            new DiskEndpoint("localhost", 1000 + i),
                            1L << 40,
                            DiskHealth.HEALTHY));
        }
    }

    /** Releases the requests that are blocked on hung disks. */
    void resumeHungDisks() {
        released.complete(null);
    }

    List<DiskInfo> randomDisks(int count) {
        List<DiskInfo> shuffled = new ArrayList<>(disks);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    /** Corrupts a stored shard in a way that no transport checksum detects. */
    void flipSilently(ShardId id) {
        content.values()
                .forEach(shards ->
                        shards.computeIfPresent(
                                id,
                                (i, stored) -> {
                                    byte[] changed = stored.bytes().toArray();
                                    for (int at = 0; at < changed.length; at += 1000) {
                                        changed[at] ^= 1;
                                    }
                                    return new Stored(Bytes.copyOf(changed), stored.blake3());
                                }));
    }

    void lose(ShardId id) {
        content.values().forEach(shards -> shards.remove(id));
    }

    boolean holds(DiskId disk, ShardId id) {
        return content.getOrDefault(disk, Map.of()).containsKey(id);
    }

    private <T> CompletableFuture<T> respond(DiskInfo disk, Supplier<T> work) {
        requests.incrementAndGet();
        CompletableFuture<T> response = new CompletableFuture<>();
        Runnable run =
                () -> {
                    try {
                        Fault fault = faults.get(disk.id());
                        if (fault == Fault.DOWN || fault == Fault.KNOWN_DOWN) {
                            throw new ShardException(ShardFailure.UNAVAILABLE, "down");
                        }
                        if (fault == Fault.FULL) {
                            throw new ShardException(ShardFailure.DISK_FULL, "disk full");
                        }
                        response.complete(work.get());
                    } catch (RuntimeException e) {
                        response.completeExceptionally(e);
                    }
                };
        int delayMicros;
        synchronized (random) {
            delayMicros = random.nextInt(500);
        }
        if (faults.get(disk.id()) == Fault.HANGS) {
            var _ = released.thenRunAsync(run, threads);
        } else {
            var _ = threads.schedule(run, delayMicros, TimeUnit.MICROSECONDS);
        }
        return response;
    }

    private Stored stored(DiskInfo disk, ShardId id) {
        Stored stored = content.getOrDefault(disk.id(), Map.of()).get(id);
        if (stored == null) {
            throw new ShardException(ShardFailure.NOT_FOUND, id.toString());
        }
        return stored;
    }

    @Override
    public CompletableFuture<Void> put(DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
        CompletableFuture<Void> done =
                respond(
                        disk,
                        () -> {
                            byte[] bytes = new byte[payload.readableBytes()];
                            payload.getBytes(payload.readerIndex(), bytes);
                            if (!Blake3.hash(bytes).equals(blake3)) {
                                throw new ShardException(ShardFailure.CORRUPT, "hash on arrival");
                            }
                            content.computeIfAbsent(disk.id(), n -> new ConcurrentHashMap<>())
                                    .put(id, new Stored(Bytes.copyOf(bytes), blake3));
                            failingChecksum.remove(id);
                            return null;
                        });
        return done.whenComplete((v, e) -> payload.release());
    }

    @Override
    public CompletableFuture<ByteBuf> get(DiskInfo disk, ShardId id, int offset, int lengthBytes) {
        return respond(
                disk,
                () -> {
                    Bytes bytes = stored(disk, id).bytes();
                    if (failingChecksum.contains(id)) {
                        throw new ShardException(ShardFailure.CORRUPT, "block 0 checksum");
                    }
                    readBytes.addAndGet(lengthBytes);
                    readSizes.add(lengthBytes);
                    return Unpooled.copiedBuffer(bytes.toBuffer().slice(offset, lengthBytes));
                });
    }

    /**
     * Each piece is a request that follows the previous one, and holds its buffer until it ends.
     */
    @Override
    public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
        ShardUpload scripted = scriptedUploads.get(disk.id());
        if (scripted != null) {
            return scripted;
        }
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        ShardUpload upload =
                new ShardUpload() {
                    private CompletableFuture<Void> previous =
                            CompletableFuture.completedFuture(null);

                    @Override
                    public CompletableFuture<Void> write(ByteBuf bytes) {
                        previous =
                                previous.thenCompose(_ -> respond(disk, () -> consume(bytes)))
                                        .whenComplete((_, _) -> bytes.release());
                        return previous;
                    }

                    private Void consume(ByteBuf bytes) {
                        if (received.size() % ShardLimits.BLOCK_SIZE_BYTES != 0
                                || received.size() + bytes.readableBytes() > lengthBytesMax) {
                            throw new ShardException(ShardFailure.REJECTED, "invalid piece");
                        }
                        received.writeBytes(ByteBufUtil.getBytes(bytes));
                        consumedPieces.incrementAndGet();
                        return null;
                    }

                    @Override
                    public CompletableFuture<Void> finish(Bytes blake3) {
                        openUploads.remove(this);
                        return previous.thenCompose(_ ->
                                put(
                                        disk,
                                        id,
                                        Unpooled.wrappedBuffer(received.toByteArray()),
                                        blake3));
                    }

                    @Override
                    public void abort() {
                        openUploads.remove(this);
                    }
                };
        openUploads.add(upload);
        return upload;
    }

    @Override
    public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
        if (failingStats.contains(id)) {
            return CompletableFuture.failedFuture(new IllegalStateException("no stat of " + id));
        }
        return respond(
                disk,
                () -> {
                    Stored stored = stored(disk, id);
                    return new ShardStat(stored.bytes().size(), stored.blake3());
                });
    }

    @Override
    public CompletableFuture<?> append(PlacementEvent event) {
        if (logUnavailable) {
            return CompletableFuture.failedFuture(
                    new io.cyxcloud.events.log.LogUnavailableException(
                            "no log", new IllegalStateException()));
        }
        placements.add(event);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> append(ShardEvent event) {
        reports.add(event);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public StorageClass fit(StorageClass storageClass) {
        return storageClass.isStandard() ? storageClass.withScheme(standardScheme) : storageClass;
    }

    @Override
    public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
        List<DiskInfo> order = new ArrayList<>();
        for (int i = 0; i < disks.size(); i++) {
            DiskInfo disk = disks.get((i + chunk.index()) % disks.size());
            order.add(disk(disk.id()).orElseThrow());
        }
        int total = storageClass.scheme().totalShards();
        Set<String> datacenters = new HashSet<>();
        order.forEach(disk -> datacenters.add(disk.location().datacenter()));
        var limits =
                new SpreadLimits(
                        storageClass.perDatacenterMax(
                                (int) datacenters.stream().filter(storageClass::allows).count()),
                        total,
                        perMachineMax);
        return new ChunkTarget(
                7, order.subList(0, total), order.subList(total, order.size()), limits);
    }

    @Override
    public List<DiskInfo> predict(ChunkId chunk, StorageClass storageClass) {
        return mispredicts ? disks.reversed() : choose(chunk, storageClass).disks();
    }

    @Override
    public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
        locateCount.incrementAndGet();
        int first = firstChunk + ChunkId.of(stream, generations.getOrDefault(stream, 0), 0).index();
        List<ChunkLocation> found = new ArrayList<>();
        List<PlacementEvent> log = List.copyOf(placements);
        for (PlacementEvent event : log) {
            if (event instanceof ChunkPlaced placed
                    && placed.chunk().stream().equals(stream)
                    && placed.chunk().index() >= first
                    && placed.chunk().index() < first + chunkCount) {
                found.add(location(placed, log));
            }
        }
        found.sort(Comparator.comparingInt(location -> location.chunk().index()));
        return found;
    }

    @Override
    public long leaseClockMs() {
        return logMs;
    }

    private ChunkLocation location(ChunkPlaced placed, List<PlacementEvent> log) {
        Set<ShardLocation> shards = new HashSet<>();
        for (int i = 0; i < placed.disks().size(); i++) {
            shards.add(at(placed.chunk(), i, placed.disks().get(i)));
        }
        for (PlacementEvent event : log) {
            if (event instanceof ShardRedirected moved && moved.chunk().equals(placed.chunk())) {
                shards.add(at(placed.chunk(), moved.shard().index(), moved.to()));
            }
        }
        int availableCount = (int) shards.stream().filter(ShardLocation::acknowledged).count();
        return new ChunkLocation(
                placed.chunk(),
                placed.storageClass(),
                placed.scheme(),
                placed.lengthBytes(),
                placed.shardSizeBytes(),
                shards.stream().sorted(Comparator.comparingInt(ShardLocation::index)).toList(),
                new ChunkHealth(List.of(), availableCount));
    }

    private ShardLocation at(ChunkId chunk, int index, DiskId disk) {
        return new ShardLocation(index, disk, holds(disk, new ShardId(chunk, index)));
    }

    @Override
    public Optional<DiskInfo> disk(DiskId id) {
        DiskHealth health =
                faults.get(id) == Fault.KNOWN_DOWN ? DiskHealth.FAILED : DiskHealth.HEALTHY;
        return disks.stream()
                .filter(disk -> disk.id().equals(id))
                .findFirst()
                .map(n ->
                        new DiskInfo(
                                n.id(), n.location(), n.endpoint(), n.capacityBytes(), health));
    }

    @Override
    public void close() {
        resumeHungDisks();
        threads.close();
    }
}
