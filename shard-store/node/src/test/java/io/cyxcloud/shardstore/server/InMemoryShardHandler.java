package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.BufferedUpload;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A shard handler that stores shards on the heap and responds asynchronously, as a disk would. */
public final class InMemoryShardHandler implements ShardHandler {
    public final Map<ShardId, byte[]> shards = new ConcurrentHashMap<>();

    /** Puts do not complete until this future does. */
    public volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    /** The pieces of uploads do not complete until this future does. */
    public volatile CompletableFuture<Void> pieceGate = CompletableFuture.completedFuture(null);

    /** The context in which the last upload was finished. */
    public volatile @Nullable TraceContext finishTrace;

    /** Flips a bit in read data after its checksums are computed. */
    public volatile boolean corrupting;

    private final Executor executor;

    public InMemoryShardHandler(Executor executor) {
        this.executor = executor;
    }

    @Override
    public CompletableFuture<Void> put(
            PeerIdentity from, ShardId id, ShardSlice shard, Bytes blake3) {
        ByteBuf payload = shard.blocks();
        return gate.handleAsync(
                (_, _) -> {
                    try {
                        if (!Blake3.hash(payload.nioBuffer()).equals(blake3)) {
                            throw new ShardException(ShardFailure.CORRUPT, "hash");
                        }
                        byte[] copy = new byte[payload.readableBytes()];
                        payload.readBytes(copy);
                        shards.put(id, copy);
                        return null;
                    } finally {
                        payload.release();
                    }
                },
                executor);
    }

    @Override
    public ShardReceiver open(PeerIdentity from, ShardId id, int lengthBytesMax) {
        ShardReceiver buffered =
                new BufferedUpload(
                                lengthBytesMax,
                                (bytes, blake3) -> put(from, id, ShardSlice.of(bytes, 0), blake3))
                        .asReceiver();
        return new ShardReceiver() {
            @Override
            public CompletableFuture<Void> write(ShardSlice piece) {
                return CompletableFuture.allOf(buffered.write(piece), pieceGate);
            }

            @Override
            public CompletableFuture<Void> finish(Bytes blake3) {
                finishTrace = TraceContext.current();
                return buffered.finish(blake3);
            }

            @Override
            public void abort() {
                buffered.abort();
            }
        };
    }

    @Override
    public CompletableFuture<ShardSlice> get(
            PeerIdentity from, ShardId id, int offset, int lengthBytes) {
        return async(() -> {
            byte[] shard = find(id);
            if (offset + lengthBytes > shard.length) {
                throw new ShardException(ShardFailure.REJECTED, "range");
            }
            int first = ShardSlice.firstBlockOf(offset);
            int start = Math.min(shard.length, first * ShardLimits.BLOCK_SIZE_BYTES);
            int end = Math.max(start, ShardSlice.coverEnd(offset, lengthBytes, shard.length));
            byte[] cover = Arrays.copyOfRange(shard, start, end);
            int[] crcs = ShardSlice.crcsOf(Unpooled.wrappedBuffer(cover));
            if (corrupting) {
                cover[0] ^= 1;
            }
            ByteBuf blocks = PooledByteBufAllocator.DEFAULT.directBuffer(cover.length);
            return new ShardSlice(blocks.writeBytes(cover), first, crcs);
        });
    }

    @Override
    public CompletableFuture<ShardStat> stat(PeerIdentity from, ShardId id) {
        return async(() -> {
            byte[] shard = find(id);
            return new ShardStat(shard.length, Blake3.hash(shard));
        });
    }

    @Override
    public CompletableFuture<Void> delete(PeerIdentity from, ShardId id) {
        return async(() -> {
            shards.remove(id);
            return null;
        });
    }

    @Override
    public CompletableFuture<ShardPage> list(PeerIdentity from, ShardRange range, int countMax) {
        return async(() -> {
            List<ShardPage.Entry> inside =
                    shards.entrySet().stream()
                            .filter(each -> range.contains(each.getKey()))
                            .map(each ->
                                    new ShardPage.Entry(
                                            each.getKey(),
                                            new ShardStat(
                                                    each.getValue().length,
                                                    Blake3.hash(each.getValue()))))
                            .sorted(Comparator.comparing(ShardPage.Entry::id, ShardRange.ORDER))
                            .toList();
            boolean more = inside.size() > countMax;
            return new ShardPage(more ? inside.subList(0, countMax) : inside, more);
        });
    }

    @Override
    public CompletableFuture<Long> checksum() {
        return async(() -> shards.keySet().stream().mapToLong(ShardId::checksum).sum());
    }

    @Override
    public CompletableFuture<ShardStat> verify(PeerIdentity from, ShardId id) {
        return async(() -> {
            byte[] shard = find(id);
            if (corrupting) {
                throw new ShardException(ShardFailure.CORRUPT, "shard " + id);
            }
            return new ShardStat(shard.length, Blake3.hash(shard));
        });
    }

    private byte[] find(ShardId id) {
        byte[] shard = shards.get(id);
        if (shard == null) {
            throw new ShardException(ShardFailure.NOT_FOUND, "shard " + id);
        }
        return shard;
    }

    private <T> CompletableFuture<T> async(Supplier<T> read) {
        return CompletableFuture.supplyAsync(read, executor);
    }
}
