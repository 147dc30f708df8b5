package io.cyxcloud.infra.simulate;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.ShardHolder;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.infra.simulate.Disks.Place;
import io.cyxcloud.infra.simulate.History.Kind;
import io.cyxcloud.infra.simulate.SimLog.Topic;
import io.cyxcloud.placement.core.chunk.ChunkNews;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Simulates the chunk partitions. It folds shard events into rows, scans the chunks of failed and returned nodes in bounded steps, and sends chunk events to repair. Not thread-safe.
 */
final class ChunkPlane {
    /**
 * Per partition, as in the real processor.
 */
    private static final int WALKED_PER_STEP_MAX = 500;

    private static final long WALK_TICK_MS = 100;

    /**
 * Receives the emitted chunk events.
 */
    interface Ear {
        void hear(int chunk, ChunkEvent word, long toldMs);
    }

    private final World world;
    private final Ear ear;
    private final Consumer<Place> deletions;
    private final Map<Integer, Integer> walks = new TreeMap<>();
    private Set<NodeId> down = Set.of();
    private boolean[] isDown = new boolean[0];
    private boolean walking;

    /**
 * Starts with all nodes up.
 * @param deletions receives the copies that nodes are commanded to delete
 */
    ChunkPlane(World world, Ear ear, Consumer<Place> deletions) {
        this.world = world;
        this.ear = ear;
        this.deletions = deletions;
    }

    Set<NodeId> down() {
        return down;
    }

    /**
 * Returns whether no scan is in progress.
 */
    boolean isAtRest() {
        return walks.isEmpty();
    }

    /**
 * Applies a shard event from a node or a repair agent.
 */
    void fold(ShardEvent event) {
        ChunkId id = event.shard().chunk();
        int chunk = RowShape.number(id);
        ChunkRow before = world.rows().chunk(chunk);
        ChunkRow after = world.rules().fold(before, event);
        become(chunk, id, before, after);
        if (event instanceof ShardRetired && !after.equals(before)) {
            Place copy = new Place(chunk, event.shard().index(), world.node(event.node()));
            world.log().write(Topic.DELETIONS, copy.node().number, () -> deletions.accept(copy));
        }
    }

    /**
 * Sets the nodes whose shards no longer count, and scans those that changed.
 */
    void nodesDown(List<NodeId> nodes) {
        Set<NodeId> now = Set.copyOf(nodes);
        Set<NodeId> changed = new HashSet<>(now);
        changed.addAll(down);
        changed.removeIf(node -> now.contains(node) == down.contains(node));
        down = now;
        isDown = new boolean[world.fleet().nodes().size() + 1];
        down.forEach(node -> isDown[world.node(node).number] = true);
        changed.forEach(node -> walks.put(world.node(node).number, 0));
        if (!walking && !walks.isEmpty()) {
            walking = true;
            world.agenda().at(world.nowMs() + WALK_TICK_MS, this::walk);
        }
    }

    private void walk() {
        int budget = WALKED_PER_STEP_MAX * World.PARTITIONS;
        for (Map.Entry<Integer, Integer> walk : List.copyOf(walks.entrySet())) {
            int node = walk.getKey();
            int end = world.disks().byNode().count(node);
            int at = walk.getValue();
            for (; at < end && budget > 0; at++, budget--) {
                look(world.disks().byNode().chunk(node, at));
            }
            if (at < end) {
                walks.put(node, at);
            } else {
                walks.remove(node);
            }
        }
        walking = !walks.isEmpty();
        if (walking) {
            world.agenda().at(world.nowMs() + WALK_TICK_MS, this::walk);
        }
    }

    private void look(int chunk) {
        if (isDown.length <= world.fleet().nodes().size()) {
            isDown = java.util.Arrays.copyOf(isDown, world.fleet().nodes().size() + 1);
        }
        if (!world.rows().isOldNews(chunk, isDown) || world.rows().mayHaveSpare(chunk)) {
            ChunkRow row = world.rows().chunk(chunk);
            retireSpare(chunk, row);
            become(chunk, world.shape().id(chunk), row, row);
        }
    }

    private void become(int chunk, ChunkId id, ChunkRow before, ChunkRow after) {
        ChunkNews news = world.rules().news(id, before, after, down);
        if (news.row().equals(before)) {
            return;
        }
        world.rows().put(chunk, news.row());
        retireSpare(chunk, news.row());
        ChunkHealth was = before.told();
        ChunkHealth is = news.row().told();
        if (was != null && is != null) {
            world.measured().told(was.leftCount(), is.leftCount(), world.nowMs());
        }
        for (ChunkEvent word : news.events()) {
            world.watch().told(word, news.row(), down);
            world.history().note(Kind.WORD, world.nowMs(), chunk, kind(word), left(word));
            long toldMs = world.nowMs();
            world.log()
                    .write(
                            Topic.WORDS,
                            World.partition(chunk),
                            () -> ear.hear(chunk, word, toldMs));
        }
    }

    private void retireSpare(int chunk, ChunkRow row) {
        for (ShardHolder copy : world.rules().spare(row, down)) {
            ShardId shard = new ShardId(world.shape().id(chunk), copy.index());
            ShardEvent event = new ShardRetired(shard, copy.node(), world.nowMs());
            world.log().write(Topic.RETIRED, World.partition(chunk), () -> fold(event));
        }
    }

    private static long kind(ChunkEvent word) {
        return word.getClass().getSimpleName().hashCode();
    }

    private static long left(ChunkEvent word) {
        return switch (word) {
            case ChunkEvent.ChunkDegraded degraded -> RowShape.mask(degraded.missing());
            case ChunkEvent.ChunkLost lost -> lost.leftCount();
            case ChunkEvent.ChunkComplete _,
                    ChunkEvent.QuorumSatisfied _,
                    ChunkEvent.ShardsLeaving _,
                    ChunkEvent.QuorumMissing _,
                    ChunkEvent.ChunkReleased _ ->
                    0;
        };
    }
}
