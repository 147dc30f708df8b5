package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport that detects unreachable disks and reports each one periodically until it responds.
 * Heartbeats alone do not reveal that a disk is partitioned from its clients. If a disk's requests
 * fail or stall, it is probed with a request for a nonexistent shard, and any response counts as
 * reachable. A dedicated thread probes and reports. Thread-safe.
 */
public final class WatchedTransport implements ShardTransport, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedTransport.class);

    private static final ShardId PROBE_SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(0, 0)), 0), 0);

    /** The request and probe state of one disk. Guarded by its own monitor. */
    private static final class Reachability {
        DiskInfo disk;
        int requests;
        boolean failed;
        long lastResponseNanos = System.nanoTime();
        @Nullable CompletableFuture<?> probe;

        Reachability(DiskInfo disk) {
            this.disk = disk;
        }

        synchronized void requestStarted(DiskInfo now) {
            disk = now;
            if (requests++ == 0) {
                lastResponseNanos = System.nanoTime();
            }
        }

        synchronized void requestEnded(boolean responded) {
            requests--;
            failed = !responded;
            if (responded) {
                lastResponseNanos = System.nanoTime();
            }
        }
    }

    private final ShardTransport transport;
    private final Predicate<DiskId> onUnreachable;
    private final long timeoutNanos;
    private final Map<DiskId, Reachability> disks = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("unreached-disks").factory());

    /**
     * Starts watching disks.
     *
     * @param transport the delegate; the caller keeps ownership
     * @param onUnreachable called for a disk whose probe failed; returns false to stop watching the
     *     disk
     * @param timeout how long a request may stall before a probe is sent, and the timeout of the
     *     probe
     */
    public WatchedTransport(
            ShardTransport transport,
            Predicate<DiskId> onUnreachable,
            Duration period,
            Duration timeout) {
        this.transport = transport;
        this.onUnreachable = onUnreachable;
        this.timeoutNanos = timeout.toNanos();
        var _ =
                thread.scheduleWithFixedDelay(
                        this::checkDisks, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<Void> put(DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
        return track(disk, transport.put(disk, id, payload, blake3));
    }

    @Override
    public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
        ShardUpload upload = transport.open(disk, id, lengthBytesMax);
        return new ShardUpload() {
            @Override
            public CompletableFuture<Void> write(ByteBuf bytes) {
                return track(disk, upload.write(bytes));
            }

            @Override
            public CompletableFuture<Void> finish(Bytes blake3) {
                return track(disk, upload.finish(blake3));
            }

            @Override
            public void abort() {
                upload.abort();
            }
        };
    }

    @Override
    public CompletableFuture<ByteBuf> get(DiskInfo disk, ShardId id, int offset, int lengthBytes) {
        return track(disk, transport.get(disk, id, offset, lengthBytes));
    }

    @Override
    public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
        return track(disk, transport.stat(disk, id));
    }

    /**
     * Tracks a request. Returns the same future, so that cancellation still reaches the delegate.
     */
    private <T> CompletableFuture<T> track(DiskInfo disk, CompletableFuture<T> request) {
        Reachability state = disks.computeIfAbsent(disk.id(), _ -> new Reachability(disk));
        state.requestStarted(disk);
        var _ = request.whenComplete((_, failure) -> state.requestEnded(!isUnreachable(failure)));
        return request;
    }

    /**
     * Returns whether the disk did not respond at all. A disk that rejects a request or is busy is
     * reachable.
     */
    private static boolean isUnreachable(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        return cause instanceof TimeoutException
                || (cause instanceof ShardException e
                        && (e.failure() == ShardFailure.UNAVAILABLE
                                || e.failure() == ShardFailure.TIMEOUT));
    }

    private void checkDisks() {
        try {
            disks.forEach((id, state) -> {
                if (lastProbeFailed(state) && !onUnreachable.test(id)) {
                    disks.remove(id, state);
                }
            });
        } catch (RuntimeException e) {
            LOG.warn("failed to report unreachable disks: {}", e.toString());
        }
    }

    /**
     * Returns whether the last probe has just failed, and sends a new probe if the disk is still
     * suspect.
     */
    private boolean lastProbeFailed(Reachability state) {
        synchronized (state) {
            CompletableFuture<?> probe = state.probe;
            if (probe != null && !probe.isDone()) {
                return false;
            }
            boolean silent =
                    probe != null
                            && probe.isCompletedExceptionally()
                            && isUnreachable(probe.exceptionNow());
            if (probe != null) {
                state.failed = silent;
                state.probe = null;
            }
            boolean overdue =
                    state.requests > 0
                            && System.nanoTime() - state.lastResponseNanos > timeoutNanos;
            if (state.failed || overdue) {
                state.probe =
                        transport
                                .stat(state.disk, PROBE_SHARD)
                                .orTimeout(timeoutNanos, TimeUnit.NANOSECONDS);
            }
            return silent;
        }
    }

    @Override
    public void close() {
        var _ = thread.shutdownNow();
    }
}
