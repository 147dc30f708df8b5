package io.cyxcloud.server.machine;

import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits for the shards that were written without a returning machine. Until they are rebuilt,
 * stopping another machine would make those objects unreadable. Thread-safe.
 */
final class RebuildWait {
    /** The machine can serve meanwhile, so a long repair must not keep it from being ready. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private static final Duration PERIOD = Duration.ofSeconds(1);

    private RebuildWait() {}

    /** Returns a thread that ends with the wait, or as soon as waiting is no longer useful. */
    static Thread start(BooleanSupplier isUseful, Supplier<List<ChunkCountsResponse>> counts) {
        long endNs = System.nanoTime() + WAIT_MAX.toNanos();
        return Thread.startVirtualThread(() -> {
            try {
                while (System.nanoTime() - endNs < 0
                        && isUseful.getAsBoolean()
                        && isPending(counts)) {
                    Thread.sleep(PERIOD);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    static boolean isPending(Supplier<List<ChunkCountsResponse>> counts) {
        try {
            return counts.get().stream()
                    .anyMatch(one ->
                            one.recounting()
                                    || one.counts().stream().anyMatch(RebuildWait::isAtRisk));
        } catch (MetadataUnavailableException _) {
            return true;
        }
    }

    /** A machine holds as many shards as a write can do without. */
    private static boolean isAtRisk(ChunkCount count) {
        return !count.settling()
                && count.availableCount() < count.shardCount()
                && count.lossesSurvived() >= 0
                && count.lossesSurvived()
                        < count.shardCount() - count.coding().scheme().writeQuorum();
    }
}
