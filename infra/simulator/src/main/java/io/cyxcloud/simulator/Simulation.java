package io.cyxcloud.simulator;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.selection.core.Placement;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewDisks;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.simulator.HistoryDigest.Kind;
import io.cyxcloud.simulator.SimLog.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One deterministic simulation run. Nodes join, chunks are placed, faults are injected for a
 * period, and the cluster then runs until it is fully repaired. The same plan always yields the
 * same history. Not thread-safe.
 */
public final class Simulation {
    private static final long BEGIN_MS = 1_000_000;
    private static final long DAY_MS = 86_400_000;

    /**
     * The number of placements actually computed. Further chunks reuse them, but later decisions
     * are still made per chunk.
     */
    private static final int PLACEMENTS_MAX = 20_000;

    /** Longer than any legitimate wait for a lease, a backoff or a target. */
    private static final long STUCK_MS = 2 * 3_600_000;

    private static final long POLL_MS = 10_000;

    private final SimulationPlan plan;
    private final ProductionRules rules;
    private final boolean compact;
    private final SimEventQueue agenda = new SimEventQueue(BEGIN_MS);
    private final HistoryDigest history = new HistoryDigest();
    private final SimMeasurements measured;
    private final SimFleet fleet;
    private final SimLog log;
    private final MembershipChecker membershipChecker;
    private final SimHeartbeats heartbeats;
    private final KeyedRandom chance;
    private @Nullable SimChunkPartitions chunks;
    private List<DiskId> down = List.of();

    public Simulation(SimulationPlan plan) {
        this(plan, ProductionRules::new, true, false);
    }

    /**
     * Creates a simulation for tests.
     *
     * @param compact whether rows are compressed
     * @param everyHeartbeat whether every heartbeat is simulated
     */
    Simulation(
            SimulationPlan plan,
            Function<SimulationPlan, ProductionRules> rules,
            boolean compact,
            boolean everyHeartbeat) {
        this.plan = plan;
        this.rules = rules.apply(plan);
        this.compact = compact;
        chance = new KeyedRandom(plan.seed());
        measured = new SimMeasurements(plan, BEGIN_MS + 2 * SimHeartbeats.MARGIN_MS);
        fleet = new SimFleet(plan, BEGIN_MS);
        log = new SimLog(agenda, chance);
        membershipChecker = new MembershipChecker(agenda, fleet, log, measured);
        heartbeats =
                new SimHeartbeats(
                        agenda,
                        fleet,
                        this.rules,
                        log,
                        chance,
                        everyHeartbeat,
                        new SimHeartbeats.Listener() {
                            @Override
                            public void decided(List<DiskEvent> events) {
                                Simulation.this.decided(events);
                            }

                            @Override
                            public void ticked() {
                                membershipChecker.ticked(heartbeats().map());
                            }
                        });
    }

    private SimHeartbeats heartbeats() {
        return heartbeats;
    }

    /**
     * Runs the simulation.
     *
     * @param progress receives periodic progress lines
     * @throws IllegalArgumentException if the chunks cannot be placed
     * @throws IllegalStateException if an invariant is violated
     */
    public SimulationOutcome run(Consumer<String> progress) {
        heartbeats.expectChangeAt(BEGIN_MS);
        runUntil(BEGIN_MS + 2 * SimHeartbeats.MARGIN_MS, _ -> {});
        if (heartbeats.map().disks().size() != plan.nodes()) {
            throw new SimInvariantViolation(
                    SimInvariant.DETECTION, agenda.nowMs(), "not all nodes joined");
        }
        short[] placed = placed(heartbeats.map());
        RowShape shape =
                new RowShape(plan, heartbeats.map().epoch(), agenda.nowMs(), n -> fleet.node(n).id);
        ShardTable places = new ShardTable(plan.total(), placed);
        SimRowStore rows =
                compact
                        ? new CompactRows(shape, places, plan.chunks())
                        : new FullRows(chunk -> shape.row(shape.places(places, chunk), 0));
        SimContext world =
                new SimContext(
                        plan,
                        agenda,
                        chance,
                        log,
                        history,
                        rules,
                        fleet,
                        heartbeats::map,
                        shape,
                        rows,
                        new SimDisks(agenda, fleet, measured, shape.code(), plan.total(), placed),
                        measured,
                        new RepairChecker(
                                plan,
                                agenda,
                                shape.code(),
                                new RepairCommandChecker(
                                        plan, agenda, shape.code(), heartbeats::map)));
        return run(world, progress);
    }

    private SimulationOutcome run(SimContext world, Consumer<String> progress) {
        List<SimRepairProcessor> tasks = new ArrayList<>();
        SimShardEvents shardEvents = new SimShardEvents(world);
        SimChunkPartitions plane =
                new SimChunkPartitions(
                        world,
                        (chunk, chunkEvent, emittedMs) ->
                                tasks.get(SimContext.partition(chunk))
                                        .onEvent(chunk, chunkEvent, emittedMs),
                        shardEvents::delete);
        shardEvents.setConsumer(plane::fold);
        chunks = plane;
        SimRepairAgents agents =
                new SimRepairAgents(
                        world,
                        shardEvents,
                        plane::down,
                        (chunk, outcome) ->
                                tasks.get(SimContext.partition(chunk)).onEvent(chunk, outcome));
        List<RepairLoad> loads = new ArrayList<>();
        for (int i = 0; i < plan.repairers(); i++) {
            loads.add(rules.load());
        }
        for (int i = 0; i < SimContext.PARTITIONS; i++) {
            int repairer = i % plan.repairers();
            tasks.add(new SimRepairProcessor(world, repairer, loads.get(repairer), agents::take));
        }
        FaultInjector faults =
                new FaultInjector(world, shardEvents, tasks, agents, heartbeats::expectChangeAt);
        long beginMs = agenda.nowMs();
        List<InjectedFault> drawn = InjectedFault.draw(plan, beginMs);
        faults.schedule(drawn);
        runUntil(
                beginMs + plan.durationMs(),
                nowMs -> {
                    measured.objectsMax = Math.max(measured.objectsMax, world.rows().objectCount());
                    progress.accept(progress(nowMs - beginMs, world));
                });
        long quietMs =
                runUntilSettled(
                        world,
                        faults::isFinished,
                        () ->
                                faults.isFinished()
                                        && heartbeats.isSettled()
                                        && plane.isIdle()
                                        && shardEvents.isIdle()
                                        && agents.isIdle());
        new FinalStateAudit(world).run();
        measured.onDisks.advance(agenda.nowMs());
        measured.reported.advance(agenda.nowMs());
        return new SimulationOutcome(
                plan, measured, drawn.size(), history.count(), history.digest(), quietMs);
    }

    private void decided(List<DiskEvent> events) {
        for (DiskEvent event : events) {
            history.add(
                    Kind.NODE_EVENT,
                    agenda.nowMs(),
                    RowShape.number(event.disk()),
                    event.getClass().getSimpleName().hashCode(),
                    heartbeats.map().epoch());
        }
        SimChunkPartitions plane = chunks;
        if (plane == null) {
            return;
        }
        membershipChecker.decided(events, heartbeats);
        List<DiskId> now = rules.down(heartbeats.map());
        if (!now.equals(down)) {
            down = now;
            log.write(Topic.NODES_DOWN, 0, () -> plane.disksDown(now));
        }
    }

    private short[] placed(ClusterMap map) {
        Placement placement = Placement.over(map);
        int total = plan.total();
        int distinct = Math.min(plan.chunks(), PLACEMENTS_MAX);
        short[] placed = new short[plan.chunks() * total];
        for (int chunk = 0; chunk < plan.chunks(); chunk++) {
            if (chunk >= distinct) {
                System.arraycopy(placed, chunk % distinct * total, placed, chunk * total, total);
                continue;
            }
            switch (placement.choose(RowShape.id(plan.seed(), chunk), plan.storageClass())) {
                case Chosen chosen -> {
                    for (int index = 0; index < total; index++) {
                        placed[chunk * total + index] =
                                (short) RowShape.number(chosen.disks().get(index).id());
                    }
                }
                case TooFewDisks(String detail) -> throw new IllegalArgumentException(detail);
            }
        }
        return placed;
    }

    private void runUntil(long untilMs, LongConsumer eachDay) {
        long nextMs = agenda.nowMs() + DAY_MS;
        while (agenda.runNext(untilMs)) {
            if (agenda.nowMs() >= nextMs) {
                nextMs = agenda.nowMs() + DAY_MS;
                eachDay.accept(agenda.nowMs());
            }
        }
        agenda.scheduleAt(untilMs, () -> {});
        while (agenda.runNext(untilMs)) {}
    }

    /** Runs until all recoverable chunks are fully redundant, and returns how long that took. */
    private long runUntilSettled(SimContext world, BooleanSupplier isOver, BooleanSupplier isIdle) {
        long beginMs = agenda.nowMs();
        int least = Integer.MAX_VALUE;
        long progressMs = beginMs;
        while (true) {
            int remaining = world.rows().repairCount() - world.disks().lostCount();
            if (remaining == 0 && isIdle.getAsBoolean()) {
                long tookMs = agenda.nowMs() - beginMs;
                runUntil(agenda.nowMs() + 60_000, _ -> {});
                return tookMs;
            }
            if (remaining < least || !isOver.getAsBoolean()) {
                least = Math.min(least, remaining);
                progressMs = agenda.nowMs();
            }
            if (agenda.nowMs() - progressMs > STUCK_MS) {
                throw new SimInvariantViolation(
                        SimInvariant.HEALED,
                        agenda.nowMs(),
                        "repair has stalled with " + remaining + " degraded chunks");
            }
            runUntil(agenda.nowMs() + POLL_MS, _ -> {});
        }
    }

    private String progress(long passedMs, SimContext world) {
        return "day %d: %d degraded chunks, lowest redundancy %d shards"
                .formatted(
                        passedMs / DAY_MS, world.rows().repairCount(), measured.onDisks.lowest());
    }
}
