package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import java.util.List;
import java.util.SequencedMap;

/**
 * Folds repair commands and outcomes into the in-flight repairs and the repair rates. The two
 * topics are not ordered relative to each other, so an outcome read before its command is matched
 * by its later timestamp. If clock skew exceeds a repair's duration, a repair may be missed or
 * shown until its lease expires. Not thread-safe.
 */
public final class RepairsFold {
    /**
     * The row limit, which exceeds the number of concurrent repairs. The oldest rows are evicted.
     */
    public static final int IN_FLIGHT_MAX = 10_000;

    private final RateWindow rebuilt = RateWindow.oneMinute();
    private final RateWindow failed = RateWindow.oneMinute();
    private final SequencedMap<ChunkId, RepairInFlight> inFlight = BoundedMaps.fifo(IN_FLIGHT_MAX);
    private final SequencedMap<ShardId, Long> lastOutcomesMs = BoundedMaps.fifo(IN_FLIGHT_MAX);

    /** Applies a command, replacing any earlier attempt for the chunk. */
    public void apply(RepairScheduled command) {
        ChunkId chunk = command.shard().chunk();
        inFlight.remove(chunk);
        List<ShardTarget> open =
                command.targets().stream().filter(target -> !hasEnded(command, target)).toList();
        if (open.isEmpty()) {
            return;
        }
        inFlight.putLast(
                chunk,
                new RepairInFlight(
                        chunk,
                        open,
                        command.reason(),
                        command.attempt(),
                        command.atMs(),
                        command.leaseEndMs()));
    }

    /** Applies an outcome. */
    public void apply(RepairEvent event) {
        switch (event) {
            case ShardRelocated relocated -> {
                rebuilt.add(relocated.atMs(), 1);
                end(relocated.shard(), relocated.atMs());
            }
            case RepairFailed failure -> {
                failed.add(failure.atMs(), 1);
                end(failure.shard(), failure.atMs());
            }
            case RepairCancelled cancelled -> end(cancelled.shard(), cancelled.atMs());
        }
    }

    /** Returns the repairs whose lease has not expired, oldest first. */
    public List<RepairInFlight> inFlight(long nowMs) {
        inFlight.values().removeIf(repair -> repair.leaseEndMs() <= nowMs);
        return List.copyOf(inFlight.values());
    }

    /** Returns the number of shards rebuilt in the last minute. */
    public long rebuiltInMinute(long nowMs) {
        return rebuilt.sum(nowMs);
    }

    /** Returns the number of attempts that failed in the last minute. */
    public long failedInMinute(long nowMs) {
        return failed.sum(nowMs);
    }

    private boolean hasEnded(RepairScheduled command, ShardTarget target) {
        ShardId shard = new ShardId(command.shard().chunk(), target.index());
        return lastOutcomesMs.getOrDefault(shard, 0L) > command.atMs();
    }

    private void end(ShardId shard, long atMs) {
        lastOutcomesMs.putLast(shard, atMs);
        inFlight.computeIfPresent(
                shard.chunk(),
                (_, repair) -> {
                    RepairInFlight remaining = repair.without(shard.index());
                    return remaining.targets().isEmpty() ? null : remaining;
                });
    }
}
