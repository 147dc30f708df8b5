package io.cyxcloud.perf.kernel;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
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
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.checksum.core.Crc64Nvme;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.erasure.Coders;
import io.cyxcloud.ingest.erasure.core.Coder;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import io.cyxcloud.ingest.write.PipelinedWriter;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the write path without the network. A body is checksummed, encrypted, erasure coded,
 * hashed and passed to disks that acknowledge immediately. It runs on virtual threads, which {@link
 * KernelBenchmark} limits to one core.
 */
final class PipelineFamily implements KernelFamily {
    private static final String TASK = "write pipeline";
    private static final int BODY_BYTES = 16 << 20;
    private static final long MEMORY_BYTES = 32L << 20;
    private static final String SIZE = "16 MiB";

    /** A body checksum, which receives every piece in order. */
    private interface BodyChecksum extends Consumer<ByteBuffer> {}

    @Override
    public List<KernelCase> cases() {
        List<KernelCase> cases = new ArrayList<>();
        Coder best = Coders.chosen();
        for (Coder coder : Coders.available()) {
            cases.add(kernel(coder.name() + " coder", coder, () -> _ -> {}));
        }
        cases.add(kernel(best.name() + ", CRC64NVME", best, PipelineFamily::crc64));
        return cases;
    }

    private static KernelCase kernel(String name, Coder coder, Supplier<BodyChecksum> checksum) {
        boolean baseline = name.equals("scalar coder");
        return new KernelCase(
                TASK, SIZE, name, baseline, BODY_BYTES, () -> writing(coder, checksum));
    }

    private static BodyChecksum crc64() {
        Crc64Nvme crc = new Crc64Nvme();
        return crc::update;
    }

    private static Workload writing(Coder coder, Supplier<BodyChecksum> checksum) {
        IngestConfig defaults = IngestConfig.DEFAULT;
        Sink sink = new Sink();
        PipelinedWriter writer =
                new PipelinedWriter(
                        defaults,
                        sink,
                        sink,
                        sink,
                        sink,
                        new Workspace(MEMORY_BYTES, defaults.admissionTimeoutMs(), coder));
        byte[] body = KernelInput.array(BODY_BYTES);
        return new Workload() {
            @Override
            public Object run() {
                return runOnVirtualThread(() ->
                        writer.write(
                                new StreamId(UUID.randomUUID()),
                                StorageClass.STANDARD,
                                source(body, checksum.get()),
                                BODY_BYTES));
            }

            @Override
            public boolean usesOtherThreads() {
                return true;
            }
        };
    }

    private static <T> T runOnVirtualThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.startVirtualThread(task);
        try {
            return task.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException("the write failed", e);
        }
    }

    private static BodySource source(byte[] body, BodyChecksum checksum) {
        ByteBuffer remaining = ByteBuffer.wrap(body);
        return into -> {
            if (!remaining.hasRemaining()) {
                return -1;
            }
            int count = Math.min(remaining.remaining(), into.remaining());
            ByteBuffer piece = remaining.slice(remaining.position(), count);
            into.put(piece.duplicate());
            checksum.accept(piece);
            remaining.position(remaining.position() + count);
            return count;
        };
    }

    /** A no-op stand-in for 14 disks, the event log and the key ring. */
    private static final class Sink
            implements ShardTransport, DataPathLog, ChunkDirectory, KeyRing {
        private static final CompletableFuture<@Nullable Void> DONE =
                CompletableFuture.completedFuture(null);

        private final ChunkTarget target =
                new ChunkTarget(
                        1,
                        IntStream.range(0, StorageClass.STANDARD.scheme().totalShards())
                                .mapToObj(Sink::disk)
                                .toList(),
                        List.of());
        private final WrappedKey wrapped =
                new WrappedKey(
                        "bench",
                        Bytes.copyOf(KernelInput.array(60)),
                        Bytes.copyOf(KernelInput.array(WrappedKey.NONCE_PREFIX_BYTES)));

        private static DiskInfo disk(int index) {
            return new DiskInfo(
                    new DiskId("n" + index),
                    new DiskLocation("dc" + index % 4, "r" + index),
                    new DiskEndpoint("localhost", 1000 + index),
                    1L << 40,
                    DiskHealth.HEALTHY);
        }

        @Override
        @SuppressWarnings("NullAway") // A Void future completes with null.
        public CompletableFuture<Void> put(
                DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
            payload.release();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        @SuppressWarnings("NullAway") // A Void future completes with null.
        public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
            return new ShardUpload() {
                @Override
                public CompletableFuture<Void> write(ByteBuf bytes) {
                    bytes.release();
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public CompletableFuture<Void> finish(Bytes blake3) {
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void abort() {}
            };
        }

        @Override
        public CompletableFuture<ByteBuf> get(
                DiskInfo disk, ShardId id, int offset, int lengthBytes) {
            throw new UnsupportedOperationException("the benchmark sink stores nothing");
        }

        @Override
        public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
            throw new UnsupportedOperationException("the benchmark sink stores nothing");
        }

        @Override
        public CompletableFuture<?> append(PlacementEvent event) {
            return DONE;
        }

        @Override
        public CompletableFuture<?> append(ShardEvent event) {
            return DONE;
        }

        @Override
        public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
            return target;
        }

        @Override
        public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
            return List.of();
        }

        @Override
        public Optional<DiskInfo> disk(DiskId id) {
            return Optional.empty();
        }

        @Override
        public WrappedKey wrap(DataKey key) {
            return wrapped;
        }

        @Override
        public KeyProvider named(String name, String context) {
            throw new UnsupportedOperationException("the benchmark sink has no named keys");
        }

        @Override
        public DataKey unwrap(WrappedKey key) {
            throw new UnsupportedOperationException("the benchmark sink stores nothing");
        }
    }
}
