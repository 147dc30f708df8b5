package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.placement.row.ChunkRow;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks every chunk once the cluster has settled: the log must match the disks, and every
 * recoverable chunk must be fully redundant. Not thread-safe.
 */
final class FinalStateAudit {
    private record ShardCopy(int index, int node) {}

    private final SimContext world;

    FinalStateAudit(SimContext world) {
        this.world = world;
    }

    void run() {
        for (int chunk = 0; chunk < world.plan().chunks(); chunk++) {
            ChunkRow row = world.rows().chunk(chunk);
            checkLocations(chunk, row);
            health(chunk, row);
        }
    }

    private void checkLocations(int chunk, ChunkRow row) {
        Set<ShardCopy> logged = new HashSet<>();
        for (ShardHolder holder : row.holders()) {
            SimNode node = world.node(holder.disk());
            if (holder.state() == ShardState.STORED && !node.isLost()) {
                logged.add(new ShardCopy(holder.index(), node.number));
            }
        }
        Set<ShardCopy> held = new HashSet<>();
        world.disks()
                .forEach(
                        chunk,
                        (index, node, present, _) -> {
                            if (present) {
                                held.add(new ShardCopy(index, node));
                            }
                        });
        check(
                logged.equals(held),
                SimInvariant.LOG_MATCHES_DISKS,
                () -> row + ", but disks hold " + held);
        boolean isLost = world.disks().isLost(chunk);
        check(
                isLost || held.size() == world.plan().total(),
                SimInvariant.NOTHING_LEFT_OVER,
                () -> "surplus copies: " + held);
    }

    private void health(int chunk, ChunkRow row) {
        ChunkHealth reported = row.emittedHealth();
        boolean isLost = world.disks().isLost(chunk);
        check(
                reported != null
                        && (isLost
                                ? !world.shape().code().isDecodable(availableMask(reported))
                                : reported.availableCount() == world.plan().total()
                                        && world.disks().availableCount(chunk)
                                                == world.plan().total()),
                SimInvariant.HEALED,
                () -> world.disks().availableCount(chunk) + " shards are available of " + row);
        check(
                isLost == (world.rows().repair(chunk) != null),
                SimInvariant.NOTHING_LEFT_OVER,
                () -> world.rows().repair(chunk) + " of " + row);
    }

    /** Returns the available shards. In a settled cluster these are all that are not missing. */
    private int availableMask(ChunkHealth reported) {
        return ((1 << world.plan().total()) - 1) & ~RowShape.mask(reported.missing());
    }

    private void check(boolean condition, SimInvariant check, Supplier<String> detail) {
        if (!condition) {
            throw new SimInvariantViolation(check, world.nowMs(), detail.get());
        }
    }
}
