package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.simulator.SimDisks.ShardCopy;
import io.cyxcloud.simulator.SimLog.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Simulates the shard events that nodes emit. A node that cannot reach the log buffers its events
 * in order, and a lost node loses them. Some events are duplicated. Not thread-safe.
 */
final class SimShardEvents {
    private static final double DUPLICATE_FRACTION = 0.01;
    private static final int REPORTED_PER_STEP = 200;
    private static final long REPORT_STEP_MS = 100;
    private static final long RETRY_MS = 5_000;

    private final SimContext world;
    private Consumer<ShardEvent> reader = _ -> {};
    private final Map<Integer, List<ShardEvent>> buffered = new HashMap<>();
    private long emittedCount;
    private int reports;

    SimShardEvents(SimContext world) {
        this.world = world;
    }

    void setConsumer(Consumer<ShardEvent> reads) {
        reader = reads;
    }

    /** Returns whether no node has events left to emit. */
    boolean isIdle() {
        return reports == 0
                && buffered.entrySet().stream()
                        .allMatch(entry ->
                                entry.getValue().isEmpty()
                                        || world.fleet().node(entry.getKey()).isLost());
    }

    void stored(int chunk, int index, SimNode node) {
        emit(
                node,
                new ShardStored(
                        new ShardId(world.shape().id(chunk), index),
                        node.id,
                        world.plan().shardSizeBytes(),
                        Bytes.EMPTY,
                        world.nowMs()));
    }

    void corrupt(ShardCopy copy) {
        emit(
                copy.node(),
                new ShardCorrupt(
                        new ShardId(world.shape().id(copy.chunk()), copy.index()),
                        copy.node().id,
                        "scrub",
                        "simulated",
                        world.nowMs()));
    }

    /** Reports the shards of a lost disk as missing, in batches. */
    void missing(List<ShardCopy> copies) {
        reports++;
        report(copies, 0);
    }

    private void report(List<ShardCopy> copies, int from) {
        int end = Math.min(copies.size(), from + REPORTED_PER_STEP);
        for (ShardCopy copy : copies.subList(from, end)) {
            SimNode node = copy.node();
            if (!world.disks().has(copy.chunk(), copy.index(), node)) {
                emit(
                        node,
                        new ShardMissing(
                                new ShardId(world.shape().id(copy.chunk()), copy.index()),
                                node.id,
                                node.id.value(),
                                world.nowMs()));
            }
        }
        if (end < copies.size()) {
            world.eventQueue()
                    .scheduleAt(world.nowMs() + REPORT_STEP_MS, () -> report(copies, end));
        } else {
            reports--;
        }
    }

    /** Flushes the buffered events of a node that can reach the log again. */
    void reconnected(SimNode node) {
        List<ShardEvent> events = buffered.remove(node.number);
        if (events != null) {
            events.forEach(event -> emit(node, event));
        }
    }

    /**
     * Delivers a delete command. A node that cannot reach the log executes it after it reconnects.
     */
    void delete(ShardCopy copy) {
        SimNode node = copy.node();
        if (node.reachesLog()) {
            world.disks().remove(copy);
            ShardId shard = new ShardId(world.shape().id(copy.chunk()), copy.index());
            emit(node, new ShardDeleted(shard, node.id, world.nowMs()));
        } else if (!node.isLost()) {
            reports++;
            world.eventQueue()
                    .scheduleAt(
                            world.nowMs() + RETRY_MS,
                            () -> {
                                reports--;
                                delete(copy);
                            });
        }
    }

    private void emit(SimNode node, ShardEvent event) {
        if (node.isLost()) {
            return;
        }
        if (!node.reachesLog()) {
            buffered.computeIfAbsent(node.number, _ -> new ArrayList<>()).add(event);
            return;
        }
        boolean twice =
                world.random().uniform(node.number, emittedCount++, 20) < DUPLICATE_FRACTION;
        for (int i = 0; i < (twice ? 2 : 1); i++) {
            world.log().write(Topic.SHARDS, node.number, () -> reader.accept(event));
        }
    }
}
