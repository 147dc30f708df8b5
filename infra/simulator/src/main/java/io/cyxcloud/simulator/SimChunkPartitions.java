package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.simulator.HistoryDigest.Kind;
import io.cyxcloud.simulator.SimDisks.ShardCopy;
import io.cyxcloud.simulator.SimLog.Topic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Simulates the chunk partitions. It folds shard events into rows, scans the chunks of failed and
 * returned nodes in bounded steps, and sends chunk events to repair. Not thread-safe.
 */
final class SimChunkPartitions {
    /** Per partition, as in the real processor. */
    private static final int SCANNED_PER_STEP_MAX = 500;

    private static final long SCAN_TICK_MS = 100;

    /** Receives the emitted chunk events. */
    interface Listener {
        void onChunkEvent(int chunk, ChunkEvent chunkEvent, long emittedMs);
    }

    private final SimContext world;
    private final Listener listener;
    private final Consumer<ShardCopy> deletions;
    private final Map<Integer, Integer> scans = new TreeMap<>();
    private Set<DiskId> down = Set.of();
    private boolean[] isDown = new boolean[0];
    private boolean scanning;

    /**
     * Starts with all nodes up.
     *
     * @param deletions receives the copies that nodes are commanded to delete
     */
    SimChunkPartitions(SimContext world, Listener listener, Consumer<ShardCopy> deletions) {
        this.world = world;
        this.listener = listener;
        this.deletions = deletions;
    }

    Set<DiskId> down() {
        return down;
    }

    /** Returns whether no scan is in progress. */
    boolean isIdle() {
        return scans.isEmpty();
    }

    /** Applies a shard event from a node or a repair agent. */
    void fold(ShardEvent event) {
        ChunkId id = event.shard().chunk();
        int chunk = RowShape.number(id);
        ChunkRow before = world.rows().chunk(chunk);
        ChunkRow after = world.rules().fold(before, event);
        transition(chunk, id, before, after);
        if (event instanceof ShardRetired && !after.equals(before)) {
            ShardCopy copy = new ShardCopy(chunk, event.shard().index(), world.node(event.disk()));
            world.log().write(Topic.DELETIONS, copy.node().number, () -> deletions.accept(copy));
        }
    }

    /** Sets the nodes whose shards no longer count, and scans those that changed. */
    void disksDown(List<DiskId> nodes) {
        Set<DiskId> now = Set.copyOf(nodes);
        Set<DiskId> changed = new HashSet<>(now);
        changed.addAll(down);
        changed.removeIf(node -> now.contains(node) == down.contains(node));
        down = now;
        isDown = new boolean[world.fleet().nodes().size() + 1];
        down.forEach(node -> isDown[world.node(node).number] = true);
        changed.forEach(node -> scans.put(world.node(node).number, 0));
        if (!scanning && !scans.isEmpty()) {
            scanning = true;
            world.eventQueue().scheduleAt(world.nowMs() + SCAN_TICK_MS, this::scan);
        }
    }

    private void scan() {
        int budget = SCANNED_PER_STEP_MAX * SimContext.PARTITIONS;
        for (Map.Entry<Integer, Integer> scan : List.copyOf(scans.entrySet())) {
            int node = scan.getKey();
            int end = world.disks().byDisk().count(node);
            int at = scan.getValue();
            for (; at < end && budget > 0; at++, budget--) {
                evaluate(world.disks().byDisk().chunk(node, at));
            }
            if (at < end) {
                scans.put(node, at);
            } else {
                scans.remove(node);
            }
        }
        scanning = !scans.isEmpty();
        if (scanning) {
            world.eventQueue().scheduleAt(world.nowMs() + SCAN_TICK_MS, this::scan);
        }
    }

    private void evaluate(int chunk) {
        if (isDown.length <= world.fleet().nodes().size()) {
            isDown = java.util.Arrays.copyOf(isDown, world.fleet().nodes().size() + 1);
        }
        if (!world.rows().isHealthUnchanged(chunk, isDown) || world.rows().mayHaveSpare(chunk)) {
            ChunkRow row = world.rows().chunk(chunk);
            retireSpare(chunk, row);
            transition(chunk, world.shape().id(chunk), row, row);
        }
    }

    private void transition(int chunk, ChunkId id, ChunkRow before, ChunkRow after) {
        ChunkTransition update = world.rules().healthUpdate(id, before, after, down);
        if (update.row().equals(before)) {
            return;
        }
        world.rows().put(chunk, update.row());
        retireSpare(chunk, update.row());
        ChunkHealth was = before.emittedHealth();
        ChunkHealth is = update.row().emittedHealth();
        if (was != null && is != null) {
            world.measurements().reported(was.availableCount(), is.availableCount(), world.nowMs());
        }
        for (ChunkEvent chunkEvent : update.events()) {
            world.checker().onEmitted(chunkEvent, update.row(), down);
            world.history()
                    .add(
                            Kind.CHUNK_EVENT,
                            world.nowMs(),
                            chunk,
                            kind(chunkEvent),
                            digestValue(chunkEvent));
            long emittedMs = world.nowMs();
            world.log()
                    .write(
                            Topic.CHUNK_EVENTS,
                            SimContext.partition(chunk),
                            () -> listener.onChunkEvent(chunk, chunkEvent, emittedMs));
        }
    }

    private void retireSpare(int chunk, ChunkRow row) {
        for (ShardHolder copy : world.rules().spare(row, down)) {
            ShardId shard = new ShardId(world.shape().id(chunk), copy.index());
            ShardEvent event = new ShardRetired(shard, copy.disk(), world.nowMs());
            world.log().write(Topic.RETIRED, SimContext.partition(chunk), () -> fold(event));
        }
    }

    private static long kind(ChunkEvent chunkEvent) {
        return chunkEvent.getClass().getSimpleName().hashCode();
    }

    private static long digestValue(ChunkEvent chunkEvent) {
        return switch (chunkEvent) {
            case ChunkEvent.ChunkDegraded degraded -> RowShape.mask(degraded.missing());
            case ChunkEvent.ChunkLost lost -> lost.availableCount();
            case ChunkEvent.ChunkComplete _,
                    ChunkEvent.QuorumSatisfied _,
                    ChunkEvent.ShardsDraining _,
                    ChunkEvent.QuorumMissing _,
                    ChunkEvent.ChunkReleased _ ->
                    0;
        };
    }
}
