package io.cyxcloud.shardstore.engine;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Test shards whose content is derived from their number. */
public final class TestShards {
    public static final int SIZE_BYTES_MAX = 200 << 10;
    private static final int[] SIZES = {0, 1, 4000, 65_535, 65_536, 65_537, SIZE_BYTES_MAX};

    /** Uses 1 MiB segments so that tests span many of them. */
    public static final EngineConfig CONFIG =
            new EngineConfig(
                    1L << 40,
                    0,
                    SIZE_BYTES_MAX,
                    1L << 20,
                    4L << 20,
                    256,
                    400 << 10,
                    1 << 20,
                    1 << 20,
                    true,
                    DiskMaintenanceConfig.standard());

    private TestShards() {}

    public static ShardId id(int number) {
        return new ShardId(new ChunkId(new StreamId(new UUID(number % 3, 7)), number), number % 14);
    }

    public static byte[] bytes(int number) {
        Random random = new Random(number);
        int size = number % 2 == 0 ? SIZES[number / 2 % SIZES.length] : random.nextInt(100_000);
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    static ByteBuf payload(int number) {
        return ByteBufAllocator.DEFAULT.directBuffer().writeBytes(bytes(number));
    }

    public static CompletableFuture<Void> put(ShardEngine engine, int number) {
        byte[] bytes = bytes(number);
        return engine.put(id(number), payload(number), Blake3.hash(bytes));
    }

    /** Returns the piece of a shard from a block boundary to {@code to}, in pooled memory. */
    static ShardSlice piece(byte[] bytes, int from, int to) {
        return ShardSlice.of(
                ByteBufAllocator.DEFAULT.directBuffer().writeBytes(bytes, from, to - from),
                ShardSlice.firstBlockOf(from));
    }

    /** Writes a shard from {@code from} on, block by block without waiting, and finishes it. */
    static CompletableFuture<Void> finish(ShardReceiver upload, byte[] bytes, int from) {
        for (int at = from; at < bytes.length; at += ShardLimits.BLOCK_SIZE_BYTES) {
            var _ =
                    upload.write(
                            piece(
                                    bytes,
                                    at,
                                    Math.min(bytes.length, at + ShardLimits.BLOCK_SIZE_BYTES)));
        }
        return upload.finish(Blake3.hash(bytes));
    }

    public static byte[] read(ShardEngine engine, int number, int offset, int lengthBytes) {
        ByteBuf cut =
                engine.read(id(number), offset, lengthBytes).extractRange(offset, lengthBytes);
        byte[] bytes = new byte[cut.readableBytes()];
        cut.readBytes(bytes).release();
        return bytes;
    }

    /** Waits for the future and returns its failure, if any. */
    public static Optional<ShardFailure> outcome(CompletableFuture<Void> done) {
        try {
            done.get(20, TimeUnit.SECONDS);
            return Optional.empty();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ShardException rejected) {
                return Optional.of(rejected.failure());
            }
            throw new AssertionError(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    static Bytes hash(int number) {
        return Blake3.hash(bytes(number));
    }
}
