package io.cyxcloud.backup.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.BufferedUpload;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** Fourteen disks in memory, which can be down or hold corrupt shards. */
public final class MemoryDisks implements ShardInventory, ShardTransport, ChunkDirectory {
    private static final int PAGE_SHARDS_MAX = 3;

    final List<DiskInfo> disks = IntStream.range(0, 14).mapToObj(MemoryDisks::disk).toList();
    final Set<DiskInfo> down = ConcurrentHashMap.newKeySet();
    final Set<DiskInfo> corrupt = ConcurrentHashMap.newKeySet();
    final Set<StreamId> read = ConcurrentHashMap.newKeySet();
    final List<Integer> putSizes = new CopyOnWriteArrayList<>();
    final List<Integer> readSizes = new CopyOnWriteArrayList<>();
    private final Map<DiskInfo, NavigableMap<ShardId, byte[]>> shards = new ConcurrentHashMap<>();

    private static DiskInfo disk(int index) {
        return new DiskInfo(
                new DiskId("n%02d".formatted(index)),
                new DiskLocation("dc", "rack"),
                new DiskEndpoint("none", 1),
                1,
                DiskHealth.HEALTHY);
    }

    /** Writes a file as {@link ClusterFiles} does. Shard i goes to disk i. */
    public StreamId write(KeyRing keys, String name, StorageClass storageClass, byte[] content)
            throws IOException {
        StreamId stream =
                FileStreamIds.of(name, storageClass, UUID.randomUUID().getLeastSignificantBits());
        var path = new DataPath(FileStream.INGEST, this, this, keys, DataPathLog.none(), "test");
        var _ = FileStream.write(path.writer(), name, storageClass, stream, content);
        ShardId last = new ShardId(new ChunkId(stream, 0), storageClass.scheme().totalShards() - 1);
        assertThat(shards(last.index())).containsKey(last);
        return stream;
    }

    NavigableMap<ShardId, byte[]> shards(int disk) {
        return shards(disks.get(disk));
    }

    private NavigableMap<ShardId, byte[]> shards(DiskInfo disk) {
        return shards.computeIfAbsent(disk, _ -> new ConcurrentSkipListMap<>(ShardRange.ORDER));
    }

    /** Removes the stream's shards from the first disks. */
    public void lose(StreamId stream, int count) {
        for (int disk = 0; disk < count; disk++) {
            shards(disk).keySet().removeIf(shard -> shard.chunk().stream().equals(stream));
        }
    }

    /** Moves the shards of all disks to one real disk. */
    public void moveTo(ShardEngine engine) {
        List<CompletableFuture<Void>> puts = new ArrayList<>();
        for (NavigableMap<ShardId, byte[]> disk : shards.values()) {
            disk.forEach((id, bytes) ->
                    puts.add(engine.put(id, Unpooled.wrappedBuffer(bytes), Blake3.hash(bytes))));
            disk.clear();
        }
        puts.forEach(CompletableFuture::join);
    }

    public DiskFiles files(KeyRing keys) {
        return new DiskFiles(this, keys);
    }

    @Override
    public List<DiskInfo> disks() {
        return disks;
    }

    @Override
    public CompletableFuture<ShardPage> list(DiskInfo disk, ShardRange range) {
        if (down.contains(disk)) {
            return failure(ShardFailure.UNAVAILABLE);
        }
        List<ShardPage.Entry> all =
                shards(disk).entrySet().stream()
                        .filter(shard -> range.contains(shard.getKey()))
                        .limit(PAGE_SHARDS_MAX + 1)
                        .map(shard -> new ShardPage.Entry(shard.getKey(), stat(shard.getValue())))
                        .toList();
        int count = Math.min(PAGE_SHARDS_MAX, all.size());
        return CompletableFuture.completedFuture(
                new ShardPage(all.subList(0, count), count < all.size()));
    }

    @Override
    public ShardTransport transport() {
        return this;
    }

    @Override
    public CompletableFuture<Void> put(DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
        putSizes.add(payload.readableBytes());
        shards(disk).put(id, ByteBufUtil.getBytes(payload));
        payload.release();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
        return new BufferedUpload(lengthBytesMax, (bytes, blake3) -> put(disk, id, bytes, blake3));
    }

    @Override
    public CompletableFuture<ByteBuf> get(DiskInfo disk, ShardId id, int offset, int lengthBytes) {
        read.add(id.chunk().stream());
        readSizes.add(lengthBytes);
        return find(disk, id)
                .thenApply(bytes ->
                        Unpooled.directBuffer(lengthBytes).writeBytes(bytes, offset, lengthBytes));
    }

    @Override
    public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
        return find(disk, id).thenApply(MemoryDisks::stat);
    }

    private static ShardStat stat(byte[] bytes) {
        return new ShardStat(bytes.length, Blake3.hash(bytes));
    }

    private CompletableFuture<byte[]> find(DiskInfo disk, ShardId id) {
        byte[] bytes = shards(disk).get(id);
        if (down.contains(disk)) {
            return failure(ShardFailure.UNAVAILABLE);
        }
        if (bytes == null || corrupt.contains(disk)) {
            return failure(bytes == null ? ShardFailure.NOT_FOUND : ShardFailure.CORRUPT);
        }
        return CompletableFuture.completedFuture(bytes);
    }

    private static <T> CompletableFuture<T> failure(ShardFailure failure) {
        return CompletableFuture.failedFuture(new ShardException(failure, "simulated"));
    }

    @Override
    public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
        return new ChunkTarget(1, disks.subList(0, storageClass.scheme().totalShards()), List.of());
    }

    @Override
    public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
        return List.of();
    }

    @Override
    public Optional<DiskInfo> disk(DiskId id) {
        return disks.stream().filter(disk -> disk.id().equals(id)).findFirst();
    }
}
