package io.cyxcloud.tools.audit;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.InventoryIterator;
import io.cyxcloud.tools.audit.core.SkippedDisks;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries disks about their shards. An unresponsive disk is skipped until {@link
 * #resetUnresponsive} is called. Thread-safe. Blocking, and intended for virtual threads.
 */
final class DiskShards {
    /**
     * A disk has two read threads. More concurrent requests would crowd clients out of its queue.
     */
    private static final int REQUESTS_PER_DISK_MAX = 4;

    private static final long RETRY_TIMEOUT_NS = Duration.ofSeconds(20).toNanos();
    private static final long BACKOFF_MS_MIN = 100;

    /** Signals that a disk did not respond. */
    static final class UnresponsiveDiskException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnresponsiveDiskException(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    private final ShardClient client;
    private final Supplier<ClusterMap> map;
    private final Map<DiskId, String> unresponsive = new ConcurrentHashMap<>();
    private final SkippedDisks skipped = new SkippedDisks();
    private final Map<DiskId, Semaphore> slots = new ConcurrentHashMap<>();

    DiskShards(ShardClient client, Supplier<ClusterMap> map) {
        this.client = client;
        this.map = map;
    }

    ClusterMap map() {
        return map.get();
    }

    /** Allows unresponsive disks to be queried again. */
    void resetUnresponsive() {
        unresponsive.clear();
    }

    /**
     * Returns false for a disk that has failed, has left the cluster, or was unresponsive earlier.
     */
    boolean shouldQuery(DiskId disk) {
        if (map().disk(disk).filter(found -> found.health().shardsAvailable()).isEmpty()) {
            skipped.add(disk);
            return false;
        }
        return !unresponsive.containsKey(disk);
    }

    /** Returns the disks that {@link #shouldQuery} skipped as failed or departed. */
    SkippedDisks skipped() {
        return skipped;
    }

    InventoryIterator list(DiskId disk, ShardRange range) {
        return new InventoryIterator(
                (remaining, countMax) ->
                        query(disk, endpoint -> client.list(disk, endpoint, remaining, countMax)),
                range);
    }

    Optional<ShardStat> stat(DiskId disk, ShardId shard) {
        try {
            return Optional.of(query(disk, endpoint -> client.stat(disk, endpoint, shard)));
        } catch (ShardException e) {
            if (e.failure() == ShardFailure.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Makes the disk read and verify a shard.
     *
     * @throws ShardException CORRUPT or NOT_FOUND, as reported by the disk
     */
    ShardStat verify(DiskId disk, ShardId shard) {
        return query(disk, endpoint -> client.verify(disk, endpoint, shard));
    }

    private interface DiskRequest<T> {
        CompletableFuture<T> send(DiskEndpoint endpoint);
    }

    private <T> T query(DiskId disk, DiskRequest<T> request) {
        DiskInfo info =
                map().disk(disk)
                        .orElseThrow(() ->
                                new UnresponsiveDiskException(
                                        disk + " is not in the cluster map", null));
        Semaphore slot = slots.computeIfAbsent(disk, _ -> new Semaphore(REQUESTS_PER_DISK_MAX));
        slot.acquireUninterruptibly();
        try {
            return query(disk, info.endpoint(), request);
        } finally {
            slot.release();
        }
    }

    private <T> T query(DiskId disk, DiskEndpoint endpoint, DiskRequest<T> request) {
        long untilNs = System.nanoTime() + RETRY_TIMEOUT_NS;
        while (true) {
            try {
                return request.send(endpoint).join();
            } catch (CompletionException e) {
                ShardException failure = ShardException.of(e);
                switch (failure.failure()) {
                    case NOT_FOUND, CORRUPT -> throw failure;
                    case BUSY, UNAVAILABLE, TIMEOUT -> {
                        if (System.nanoTime() - untilNs > 0) {
                            throw markUnresponsive(disk, failure);
                        }
                        pause(failure.retryAfterMs());
                    }
                    case DISK_FULL, PROTOCOL, REJECTED -> throw markUnresponsive(disk, failure);
                }
            }
        }
    }

    private UnresponsiveDiskException markUnresponsive(DiskId disk, ShardException failure) {
        unresponsive.putIfAbsent(disk, String.valueOf(failure.getMessage()));
        return new UnresponsiveDiskException(disk + ": " + failure.getMessage(), failure);
    }

    private static void pause(int hintMs) {
        try {
            Thread.sleep(Duration.ofMillis(Math.max(BACKOFF_MS_MIN, hintMs)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnresponsiveDiskException("interrupted", e);
        }
    }
}
