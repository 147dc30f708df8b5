package io.cyxcloud.infra.simulate;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.ShardHolder;
import io.cyxcloud.events.state.ShardState;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks every chunk once the cluster has settled: the log must match the disks, and every recoverable chunk must be fully redundant. Not thread-safe.
 */
final class Audit {
    private record Place(int index, int node) {}

    private final World world;

    Audit(World world) {
        this.world = world;
    }

    void run() {
        for (int chunk = 0; chunk < world.plan().chunks(); chunk++) {
            ChunkRow row = world.rows().chunk(chunk);
            places(chunk, row);
            health(chunk, row);
        }
    }

    private void places(int chunk, ChunkRow row) {
        Set<Place> said = new HashSet<>();
        for (ShardHolder holder : row.holders()) {
            SimNode node = world.node(holder.node());
            if (holder.state() == ShardState.STORED && !node.isLost()) {
                said.add(new Place(holder.index(), node.number));
            }
        }
        Set<Place> held = new HashSet<>();
        world.disks()
                .each(
                        chunk,
                        (index, node, present, _) -> {
                            if (present) {
                                held.add(new Place(index, node));
                            }
                        });
        check(said.equals(held), Check.TRUE_TO_DISKS, () -> row + ", but disks hold " + held);
        boolean isLost = world.disks().isLost(chunk);
        check(
                isLost || held.size() == world.plan().total(),
                Check.NOTHING_LEFT_OVER,
                () -> "surplus copies: " + held);
    }

    private void health(int chunk, ChunkRow row) {
        ChunkHealth told = row.told();
        boolean isLost = world.disks().isLost(chunk);
        check(
                told != null
                        && (isLost
                                ? !world.shape().code().isDecodable(left(told))
                                : told.leftCount() == world.plan().total()
                                        && world.disks().leftCount(chunk) == world.plan().total()),
                Check.HEALED,
                () -> world.disks().leftCount(chunk) + " shards are available of " + row);
        check(
                isLost == (world.rows().repair(chunk) != null),
                Check.NOTHING_LEFT_OVER,
                () -> world.rows().repair(chunk) + " of " + row);
    }

    /**
 * Returns the available shards. In a settled cluster these are all that are not missing.
 */
    private int left(ChunkHealth told) {
        return ((1 << world.plan().total()) - 1) & ~RowShape.mask(told.missing());
    }

    private void check(boolean holds, Check check, Supplier<String> what) {
        if (!holds) {
            throw new Violation(check, world.nowMs(), what.get());
        }
    }
}
