package io.cyxcloud.shardstore.node;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.DiskThreads;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.engine.write.RejectedPut;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.LocalShards;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves shard requests from the node's disks. Methods are called on event loops, so disk reads run
 * on a small thread pool and fail with BUSY when its queue is full. A read that finds a shard
 * missing or corrupt also reports it to the event log. Only gateways serve clients, so the reads
 * and writes of other roles yield, and their reads have a pool of their own.
 */
final class DiskShardHandler implements ShardHandler, AutoCloseable {
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);
    private static final int RECENT_REPORTS_MAX = 1024;

    private static final int BUSY_RETRY_MS = 50;
    private static final int CLOSE_WAIT_SECONDS = 10;

    private final DiskId self;
    private final NodeDisks disks;
    private final InstantSource clock;
    private final ExecutorService readers;
    private final ExecutorService backgroundReaders;
    private final ReadElevator elevator;

    /** Limits reports to one per shard and interval: a popular missing shard fails many reads. */
    private final Cache<ShardId, Boolean> reported;

    private final LatencyWindow gatewayReads = new LatencyWindow();
    private final LatencyWindow gatewayWrites = new LatencyWindow();
    private final LongAdder gatewayReadBytes = new LongAdder();
    private volatile BooleanSupplier isExcluded = () -> false;

    DiskShardHandler(DiskId self, NodeDisks disks, StorageNodeLimits limits, InstantSource clock) {
        this.self = self;
        this.disks = disks;
        this.clock = clock;
        this.reported =
                Caffeine.newBuilder()
                        .maximumSize(RECENT_REPORTS_MAX)
                        .expireAfterWrite(REPORT_INTERVAL)
                        .ticker(() -> TimeUnit.MILLISECONDS.toNanos(clock.millis()))
                        .executor(Runnable::run)
                        .build();
        int threads = limits.readThreads();
        this.readers = DiskThreads.pool("reader-" + self, threads, limits.readQueueCountMax());
        this.backgroundReaders =
                DiskThreads.pool("background-reader-" + self, threads, limits.readQueueCountMax());
        this.elevator = new ReadElevator(backgroundReaders, disks::position);
    }

    @Override
    public CompletableFuture<Void> put(
            PeerIdentity from, ShardId id, ShardSlice shard, Bytes blake3) {
        ByteBuf payload = shard.blocks();
        ShardException rejection = putRejection();
        if (rejection != null) {
            payload.release();
            return CompletableFuture.failedFuture(rejection);
        }
        if (disks.count() == 1) {
            return prioritize(from, disks.put(id, shard, blake3));
        }
        // Finding the shard's disk requires index lookups, which may block on disk reads.
        CompletableFuture<Void> response = new CompletableFuture<>();
        try {
            readers.execute(() -> {
                var _ =
                        disks.put(id, shard, blake3)
                                .whenComplete((ok, failure) -> {
                                    if (failure == null) {
                                        response.complete(null);
                                    } else {
                                        response.completeExceptionally(failure);
                                    }
                                });
            });
        } catch (RejectedExecutionException e) {
            payload.release();
            response.completeExceptionally(busy("queue full"));
        }
        return prioritize(from, response);
    }

    @Override
    public ShardReceiver open(PeerIdentity from, ShardId id, int lengthBytesMax) {
        ShardException rejection = putRejection();
        if (rejection != null) {
            return new RejectedPut(rejection);
        }
        try {
            return prioritize(from, disks.upload(id, lengthBytesMax, readers));
        } catch (RejectedExecutionException e) {
            return new RejectedPut(busy("queue full"));
        }
    }

    private <T> CompletableFuture<T> prioritize(PeerIdentity from, CompletableFuture<T> write) {
        long startNs = System.nanoTime();
        if (from.role() != PeerRole.GATEWAY) {
            return disks.priority().yieldAfterWrite(startNs, write);
        }
        var _ = write.thenRun(() -> gatewayWrites.record(System.nanoTime() - startNs));
        return disks.priority().track(write);
    }

    private ShardReceiver prioritize(PeerIdentity from, ShardReceiver upload) {
        return new ShardReceiver() {
            @Override
            public CompletableFuture<Void> write(ShardSlice piece) {
                return prioritize(from, upload.write(piece));
            }

            @Override
            public CompletableFuture<Void> finish(Bytes blake3) {
                return prioritize(from, upload.finish(blake3));
            }

            @Override
            public void abort() {
                upload.abort();
            }
        };
    }

    private @Nullable ShardException putRejection() {
        if (isExcluded()) {
            return new ShardException(
                    ShardFailure.UNAVAILABLE, "the machine of disk " + self + " is excluded");
        }
        return disks.isSaturated()
                ? busy("disk " + self + " has too many shard events waiting for the event log")
                : null;
    }

    void excludeWhile(BooleanSupplier condition) {
        isExcluded = condition;
    }

    boolean isExcluded() {
        return isExcluded.getAsBoolean();
    }

    @Override
    public CompletableFuture<ShardSlice> get(
            PeerIdentity from, ShardId id, int offset, int lengthBytes) {
        long startNs = System.nanoTime();
        return readData(
                from,
                id,
                () -> {
                    try {
                        ShardSlice slice = disks.read(id, offset, lengthBytes);
                        if (from.role() == PeerRole.GATEWAY) {
                            gatewayReads.record(System.nanoTime() - startNs);
                            gatewayReadBytes.add(lengthBytes);
                        }
                        return slice;
                    } catch (ShardException e) {
                        report(from, id, e);
                        throw e;
                    }
                });
    }

    /** Returns the latencies of gateway reads since the last call, including queue time. */
    LatencyWindow.Snapshot takeGatewayReads() {
        return gatewayReads.take();
    }

    LatencyWindow.Snapshot takeGatewayWrites() {
        return gatewayWrites.take();
    }

    /** Returns the bytes served to gateways since the last call. */
    long takeGatewayReadBytes() {
        return gatewayReadBytes.sumThenReset();
    }

    @Override
    public CompletableFuture<ShardStat> stat(PeerIdentity from, ShardId id) {
        return onReader(() ->
                disks.stat(id)
                        .orElseThrow(
                                () -> new ShardException(ShardFailure.NOT_FOUND, id.toString())));
    }

    @Override
    public CompletableFuture<Void> delete(PeerIdentity from, ShardId id) {
        return disks.delete(id);
    }

    @Override
    public CompletableFuture<ShardPage> list(PeerIdentity from, ShardRange range, int countMax) {
        return onReader(() -> disks.list(range, countMax));
    }

    @Override
    public CompletableFuture<Long> checksum() {
        return onReader(() -> {
            disks.holdEvents(LocalShards.HOLD);
            return disks.checksum();
        });
    }

    @Override
    public CompletableFuture<ShardStat> verify(PeerIdentity from, ShardId id) {
        return readData(
                from,
                id,
                () -> {
                    try {
                        return disks.verify(id);
                    } catch (ShardException e) {
                        report(from, id, e);
                        throw e;
                    }
                });
    }

    private void report(PeerIdentity from, ShardId id, ShardException failure) {
        long nowMs = clock.millis();
        String reporter = from.toString();
        switch (failure.failure()) {
            case NOT_FOUND -> {
                if (reported.asMap().putIfAbsent(id, true) == null) {
                    disks.publisher().report(new ShardMissing(id, self, reporter, nowMs));
                }
            }
            case CORRUPT -> {
                if (reported.asMap().putIfAbsent(id, true) == null) {
                    String detail = String.valueOf(failure.getMessage());
                    disks.publisher().report(new ShardCorrupt(id, self, reporter, detail, nowMs));
                }
            }
            case BUSY, DISK_FULL, UNAVAILABLE, TIMEOUT, PROTOCOL, REJECTED -> {}
        }
    }

    private <T> CompletableFuture<T> readData(PeerIdentity from, ShardId id, Supplier<T> read) {
        return from.role() == PeerRole.GATEWAY
                ? disks.priority().track(onReader(read))
                : submit(task -> runInBackground(id, task), read);
    }

    private void runInBackground(ShardId id, Runnable read) {
        elevator.execute(
                id,
                () -> {
                    long startNanos = System.nanoTime();
                    read.run();
                    disks.priority().yieldAfterStep(startNanos);
                });
    }

    private <T> CompletableFuture<T> onReader(Supplier<T> read) {
        return submit(readers, read);
    }

    private static <T> CompletableFuture<T> submit(Executor pool, Supplier<T> read) {
        CompletableFuture<T> response = new CompletableFuture<>();
        try {
            pool.execute(() -> {
                try {
                    response.complete(read.get());
                } catch (RuntimeException e) {
                    response.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(busy("read queue full"));
        }
        return response;
    }

    private static ShardException busy(String reason) {
        return new ShardException(ShardFailure.BUSY, reason, BUSY_RETRY_MS, null);
    }

    /** Stops the read threads after they finish the queued work. */
    @Override
    public void close() {
        readers.shutdown();
        backgroundReaders.shutdown();
        try {
            var _ =
                    readers.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)
                            && backgroundReaders.awaitTermination(
                                    CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
