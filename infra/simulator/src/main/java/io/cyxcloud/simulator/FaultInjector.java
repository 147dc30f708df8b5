package io.cyxcloud.simulator;

import io.cyxcloud.simulator.HistoryDigest.Kind;
import io.cyxcloud.simulator.SimDisks.ShardCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/** Injects faults and ends the temporary ones. Not thread-safe. */
final class FaultInjector {
    private static final long REBOOT_MS = 5_000;
    private static final double CUT_OFF_FRACTION = 0.45;

    private final SimContext world;
    private final SimShardEvents shardEvents;
    private final LongConsumer upcomingChanges;
    private final List<SimRepairProcessor> tasks;
    private final SimRepairAgents agents;

    /** The node that currently occupies each slot. */
    private final int[] nodeBySlot;

    private int pending;

    /**
     * Creates an injector.
     *
     * @param upcomingChanges receives, in advance, the times at which nodes will change state
     */
    FaultInjector(
            SimContext world,
            SimShardEvents shardEvents,
            List<SimRepairProcessor> tasks,
            SimRepairAgents agents,
            LongConsumer upcomingChanges) {
        this.world = world;
        this.shardEvents = shardEvents;
        this.tasks = tasks;
        this.agents = agents;
        this.upcomingChanges = upcomingChanges;
        nodeBySlot = new int[world.plan().nodes()];
        for (int i = 0; i < nodeBySlot.length; i++) {
            nodeBySlot[i] = i;
        }
    }

    void schedule(List<InjectedFault> faults) {
        for (InjectedFault fault : faults) {
            upcomingChanges.accept(fault.atMs());
            pending++;
            world.eventQueue()
                    .scheduleAt(
                            fault.atMs(),
                            () -> {
                                pending--;
                                world.history()
                                        .add(
                                                Kind.FAULT,
                                                world.nowMs(),
                                                fault.kind().number,
                                                fault.subject(),
                                                fault.durationMs());
                                begin(fault);
                            });
        }
    }

    /** Returns whether all faults have ended and no more are scheduled. */
    boolean isFinished() {
        return pending == 0;
    }

    private void begin(InjectedFault fault) {
        switch (fault.kind()) {
            case NODE_LOSS -> lose(fault.subject());
            case DISK_LOSS -> loseDisk(nodeInSlot(fault), fault);
            case ROT -> rot(nodeInSlot(fault), fault);
            case NODE_OUTAGE -> outage(List.of(nodeInSlot(fault)), fault.durationMs());
            case FLAP -> flap(nodeInSlot(fault), fault);
            case SLOWDOWN -> slow(nodeInSlot(fault), fault.durationMs());
            case RACK_OUTAGE -> outage(world.fleet().rack(fault.subject()), fault.durationMs());
            case DATACENTER_OUTAGE ->
                    outage(world.fleet().datacenter(fault.subject()), fault.durationMs());
            case RACK_LOSS -> {
                List<SimNode> rack = world.fleet().rack(fault.subject());
                for (int place = 0; place < nodeBySlot.length; place++) {
                    if (rack.contains(world.fleet().node(nodeBySlot[place]))) {
                        lose(place);
                    }
                }
            }
            case CUT_OFF -> cutOff(fault);
            case LOG_PAUSE -> {
                world.log().pause(world.nowMs() + fault.durationMs());
                upcomingChanges.accept(world.nowMs() + fault.durationMs());
            }
            case REPAIR_RESTART -> restart(fault.subject());
        }
    }

    private SimNode nodeInSlot(InjectedFault fault) {
        return world.fleet().node(nodeBySlot[fault.subject()]);
    }

    private void lose(int place) {
        SimNode node = world.fleet().node(nodeBySlot[place]);
        if (node.isLost()) {
            return; // The node has not been replaced yet.
        }
        node.lose(world.nowMs());
        world.disks().lose(node, SimDisks.ALL);
        world.measurements().nodeLosses++;
        later(
                world.plan().replaceAfterMs(),
                () -> nodeBySlot[place] = world.fleet().add(node.location, world.nowMs()).number);
    }

    private void loseDisk(SimNode node, InjectedFault fault) {
        int disk = (int) (fault.randomBits() % node.disks());
        if (node.isLost()) {
            return;
        }
        node.loseDisk(disk, world.nowMs());
        shardEvents.missing(world.disks().lose(node, disk));
        world.measurements().diskLosses++;
        later(world.plan().replaceAfterMs(), () -> node.replaceDisk(disk));
    }

    private void rot(SimNode node, InjectedFault fault) {
        NodeChunks chunks = world.disks().byDisk();
        if (chunks.count(node.number) == 0) {
            return;
        }
        int chunk =
                chunks.chunk(node.number, (int) (fault.randomBits() % chunks.count(node.number)));
        List<ShardCopy> here = new ArrayList<>();
        world.disks()
                .forEach(
                        chunk,
                        (index, at, present, _) -> {
                            if (present && at == node.number) {
                                here.add(new ShardCopy(chunk, index, node));
                            }
                        });
        for (ShardCopy place : here) {
            world.disks().corrupt(place);
            shardEvents.corrupt(place);
        }
    }

    private void outage(List<SimNode> nodes, long durationMs) {
        nodes.forEach(node -> node.outage(true, world.nowMs()));
        later(
                durationMs,
                () -> {
                    for (SimNode node : nodes) {
                        node.outage(false, world.nowMs());
                        reconnect(node);
                    }
                });
    }

    private void flap(SimNode node, InjectedFault fault) {
        SplittableRandom random = new SplittableRandom(fault.randomBits());
        long atMs = 0;
        while (atMs < fault.durationMs()) {
            long downMs = random.nextLong(1_000, 14_000);
            later(atMs, () -> outage(List.of(node), downMs));
            atMs += downMs + random.nextLong(2 * REBOOT_MS, 40_000);
        }
    }

    private void slow(SimNode node, long durationMs) {
        node.slowdown(true);
        later(durationMs, () -> node.slowdown(false));
    }

    private void cutOff(InjectedFault fault) {
        SplittableRandom random = new SplittableRandom(fault.randomBits());
        List<SimNode> nodes =
                world.fleet().nodes().stream()
                        .filter(_ -> random.nextDouble() < CUT_OFF_FRACTION)
                        .toList();
        nodes.forEach(node -> node.cutOff(true, world.nowMs()));
        later(
                fault.durationMs(),
                () -> {
                    for (SimNode node : nodes) {
                        node.cutOff(false, world.nowMs());
                        reconnect(node);
                    }
                });
    }

    private void reconnect(SimNode node) {
        if (node.reachesLog()) {
            shardEvents.reconnected(node);
        }
    }

    private void restart(int subject) {
        int repairers = world.plan().repairers();
        if (subject >= repairers) {
            agents.crash(subject - repairers);
            return;
        }
        var load = world.rules().load();
        for (int i = 0; i < tasks.size(); i++) {
            if (i % repairers == subject) {
                tasks.get(i).restart(load);
            }
        }
    }

    /** Schedules a step that changes the state of nodes. */
    private void later(long ms, SimEventQueue.Step step) {
        pending++;
        upcomingChanges.accept(world.nowMs() + ms);
        world.eventQueue()
                .scheduleAt(
                        world.nowMs() + ms,
                        () -> {
                            pending--;
                            step.run();
                        });
    }
}
