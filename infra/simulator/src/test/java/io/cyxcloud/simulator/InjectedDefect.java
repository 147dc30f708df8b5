package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.RepairDecider;
import io.cyxcloud.repair.core.RepairDecision;
import io.cyxcloud.repair.core.RepairDecision.Send;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.repair.core.TaskRepairLoad;
import io.cyxcloud.repair.core.Urgency;
import io.cyxcloud.repair.row.RepairRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Variants of the production rules, each with one deliberate bug. */
enum InjectedDefect {
    PENDING_REPAIR_COUNTS_AS_PRESENT(plan ->
            new ProductionRules(plan) {
                private final Map<ChunkId, Set<Integer>> pending = new HashMap<>();

                @Override
                void begin(
                        TaskRepairLoad share,
                        RepairScheduled command,
                        ChunkLayout survey,
                        RepairCluster cluster) {
                    command.targets()
                            .forEach(target ->
                                    pending.computeIfAbsent(
                                                    command.shard().chunk(), _ -> new HashSet<>())
                                            .add(target.index()));
                    super.begin(share, command, survey, cluster);
                }

                @Override
                @Nullable RepairRow applyChunkEvent(
                        @Nullable RepairRow row, ChunkEvent event, long emitted, long now) {
                    return event instanceof ChunkDegraded degraded
                                    && pending.getOrDefault(event.chunk(), Set.of())
                                            .containsAll(degraded.missing())
                            ? null
                            : super.applyChunkEvent(row, event, emitted, now);
                }
            }),
    IGNORES_LEASE(plan ->
            new ProductionRules(plan) {
                @Override
                RepairDecision decide(
                        ChunkId chunk,
                        RepairRow row,
                        RepairCluster cluster,
                        TaskRepairLoad load,
                        long now) {
                    RepairRow free =
                            row.withEnded(row.failedDisks(), row.notBeforeMs(), row.dueMs());
                    return super.decide(chunk, free, cluster, load, now);
                }
            }),
    LEASE_EXPIRES_IMMEDIATELY(plan ->
            new ProductionRules(plan) {
                @Override
                List<ChunkId> overdue(TaskRepairLoad share, long now) {
                    return super.overdue(share, Long.MAX_VALUE);
                }
            }),
    FAILURE_LEAKS_BUDGET(plan ->
            new ProductionRules(plan) {
                private boolean failed;

                @Override
                RepairRow applyOutcome(RepairRow row, RepairEvent event, long now) {
                    failed = event instanceof RepairFailed;
                    return super.applyOutcome(row, event, now);
                }

                @Override
                void end(TaskRepairLoad share, ChunkId chunk) {
                    if (!failed) {
                        super.end(share, chunk);
                    }
                    failed = false;
                }
            }),
    STARTED_REPAIR_NOT_COUNTED(plan ->
            new ProductionRules(plan) {
                @Override
                void begin(
                        TaskRepairLoad share,
                        RepairScheduled command,
                        ChunkLayout survey,
                        RepairCluster cluster) {}
            }),
    IGNORES_BUDGET(plan ->
            new ProductionRules(plan) {
                @Override
                RepairLoad load() {
                    return new RepairLoad(
                            new RepairBudget(1 << 20, 1 << 20, 1L << 50, 1L << 50, Long.MAX_VALUE));
                }
            }),
    IGNORES_PER_NODE_BUDGET(plan ->
            new ProductionRules(plan) {
                @Override
                RepairLoad load() {
                    RepairBudget budget = plan.budget();
                    return new RepairLoad(
                            new RepairBudget(
                                    budget.repairsMax(),
                                    1 << 20,
                                    budget.bytesMax(),
                                    budget.bytesMax(),
                                    Long.MAX_VALUE));
                }
            }),
    MASS_SILENCE_COUNTS_AS_FAILURES(
            withLimits(new MembershipLimits(5_000, 8_000, 2_000, 1_000, 10_000, 1_000_000))),
    A_NODE_IS_SUSPECTED_TOO_SOON(
            withLimits(new MembershipLimits(1_500, 3_000, 1_400, 1_000, 10_000, 3))),
    A_NODE_FAILS_TOO_LATE(withLimits(new MembershipLimits(4_000, 30_000, 2_000, 1_000, 10_000, 3))),
    A_NODE_THAT_RETURNS_IS_NOT_NOTICED(plan ->
            new ProductionRules(plan) {
                @Override
                List<DiskEvent> observed(
                        MembershipDecider membership, Heartbeat heartbeat, long now) {
                    boolean isFailed =
                            membership.map().disk(heartbeat.disk()).stream()
                                    .anyMatch(node -> node.health() == DiskHealth.FAILED);
                    return isFailed ? List.of() : super.observed(membership, heartbeat, now);
                }
            }),
    A_FAILED_NODE_IS_A_TARGET(plan ->
            new ProductionRules(plan) {
                @Override
                RepairCluster cluster(ClusterMap map) {
                    return super.cluster(with(map, node -> healthy(node)));
                }
            }),
    A_DEGRADED_NODE_IS_A_TARGET(plan ->
            new ProductionRules(plan) {
                @Override
                RepairCluster cluster(ClusterMap map) {
                    return super.cluster(
                            with(map, n -> n.health() == DiskHealth.DEGRADED ? healthy(n) : n));
                }
            }),
    A_SUSPECTED_NODE_IS_A_TARGET(plan ->
            new ProductionRules(plan) {
                @Override
                RepairCluster cluster(ClusterMap map) {
                    return super.cluster(
                            with(map, n -> n.health() == DiskHealth.SUSPECTED ? healthy(n) : n));
                }
            }),
    THE_MAP_IS_STALE(plan ->
            new ProductionRules(plan) {
                private @Nullable ClusterMap first;

                @Override
                RepairCluster cluster(ClusterMap map) {
                    first = first == null ? map : first;
                    return super.cluster(first);
                }
            }),
    TWO_SHARDS_GO_TO_ONE_NODE(plan ->
            new ProductionRules(plan) {
                @Override
                RepairDecision decide(
                        ChunkId chunk,
                        RepairRow row,
                        RepairCluster cluster,
                        TaskRepairLoad load,
                        long now) {
                    RepairDecision decision = super.decide(chunk, row, cluster, load, now);
                    if (!(decision instanceof Send(RepairScheduled command))
                            || command.targets().size() < 2) {
                        return decision;
                    }
                    List<ShardTarget> targets = new ArrayList<>();
                    command.targets()
                            .forEach(target ->
                                    targets.add(new ShardTarget(target.index(), command.target())));
                    return new Send(
                            RepairScheduled.of(
                                    chunk,
                                    targets,
                                    "",
                                    command.attempt(),
                                    now,
                                    command.leaseEndMs()));
                }
            }),
    IGNORES_HOLDERS(plan ->
            new ProductionRules(plan) {
                @Override
                RepairDecision decide(
                        ChunkId chunk,
                        RepairRow row,
                        RepairCluster cluster,
                        TaskRepairLoad load,
                        long now) {
                    ChunkLayout survey = row.layout();
                    List<ShardHolder> missing =
                            survey.holders().stream()
                                    .filter(holder -> row.missing().contains(holder.index()))
                                    .toList();
                    RepairRow blind =
                            RepairRow.of(
                                    row.missing(),
                                    row.availableCount(),
                                    new ChunkLayout(
                                            survey.storageClass(),
                                            survey.scheme(),
                                            survey.shardSizeBytes(),
                                            missing),
                                    row.sinceMs(),
                                    row.dueMs());
                    boolean isFirst = row.inFlight() == null && row.attempts() == 0;
                    return super.decide(chunk, isFirst ? blind : row, cluster, load, now);
                }
            }),
    DATACENTERS_HAVE_NO_LIMIT(plan ->
            new ProductionRules(plan) {
                @Override
                RepairCluster cluster(ClusterMap map) {
                    return super.cluster(
                            with(
                                    map,
                                    node ->
                                            new DiskInfo(
                                                    node.id(),
                                                    new DiskLocation("of-" + node.id(), "rack"),
                                                    node.endpoint(),
                                                    node.capacityBytes(),
                                                    node.health())));
                }
            }),
    NO_GRACE_PERIOD(plan ->
            new ProductionRules(plan) {
                private final RepairDecider decider = new RepairDecider(RepairLimits.of(0));

                @Override
                RepairDecision decide(
                        ChunkId chunk,
                        RepairRow row,
                        RepairCluster cluster,
                        TaskRepairLoad load,
                        long now) {
                    return decider.decide(chunk, row, cluster, load, now);
                }
            }),
    NO_BACKOFF(plan ->
            new ProductionRules(plan) {
                @Override
                RepairRow applyOutcome(RepairRow row, RepairEvent event, long now) {
                    RepairRow after = super.applyOutcome(row, event, now);
                    return row.inFlight() != null && after.inFlight() == null
                            ? after.withEnded(after.failedDisks(), 0, now)
                            : after;
                }
            }),
    LEAST_URGENT_FIRST(plan ->
            new ProductionRules(plan) {
                @Override
                List<Urgency> order() {
                    return super.order().reversed();
                }
            }),
    A_MISSING_SHARD_IS_NOT_FOLDED(plan ->
            new ProductionRules(plan) {
                @Override
                ChunkRow fold(ChunkRow row, ShardEvent event) {
                    return event instanceof ShardMissing ? row : super.fold(row, event);
                }
            }),
    A_CORRUPT_SHARD_IS_NOT_FOLDED(plan ->
            new ProductionRules(plan) {
                @Override
                ChunkRow fold(ChunkRow row, ShardEvent event) {
                    return event instanceof ShardCorrupt ? row : super.fold(row, event);
                }
            }),
    RETIRES_ONLY_AVAILABLE_COPY(plan ->
            new ProductionRules(plan) {
                @Override
                List<ShardHolder> spare(ChunkRow row, Set<DiskId> down) {
                    return super.spare(row, Set.of());
                }
            }),
    SPARE_COPIES_STAY(plan ->
            new ProductionRules(plan) {
                @Override
                List<ShardHolder> spare(ChunkRow row, Set<DiskId> down) {
                    return List.of();
                }
            }),
    DUPLICATE_EVENT_NOT_IDEMPOTENT(plan ->
            new ProductionRules(plan) {
                private @Nullable ShardEvent last;

                @Override
                ChunkRow fold(ChunkRow row, ShardEvent event) {
                    boolean twice = event instanceof ShardStored && event.equals(last);
                    last = event;
                    return super.fold(
                            row,
                            twice
                                    ? new ShardMissing(
                                            event.shard(), event.disk(), "", event.atMs())
                                    : event);
                }
            }),
    AVAILABLE_COUNT_OFF_BY_ONE(plan ->
            new ProductionRules(plan) {
                @Override
                ChunkTransition healthUpdate(
                        ChunkId chunk, ChunkRow before, ChunkRow after, Set<DiskId> down) {
                    ChunkTransition update = super.healthUpdate(chunk, before, after, down);
                    return new ChunkTransition(
                            update.row(),
                            update.events().stream()
                                    .map(event ->
                                            event instanceof ChunkDegraded emitted
                                                    ? withExtraShard(emitted)
                                                    : event)
                                    .toList());
                }
            }),
    LOST_CHUNKS_ARE_CALLED_LOST_TOO_SOON(plan ->
            new ProductionRules(plan) {
                @Override
                ChunkTransition healthUpdate(
                        ChunkId chunk, ChunkRow before, ChunkRow after, Set<DiskId> down) {
                    ChunkTransition update = super.healthUpdate(chunk, before, after, down);
                    List<ChunkEvent> events = new ArrayList<>(update.events());
                    update.events()
                            .forEach(event -> {
                                if (event instanceof ChunkDegraded emitted
                                        && emitted.availableCount() == 10) {
                                    events.add(new ChunkLost(chunk, 10));
                                }
                            });
                    return new ChunkTransition(update.row(), events);
                }
            }),
    FAILED_NODES_COUNT_AS_UP(plan ->
            new ProductionRules(plan) {
                @Override
                List<DiskId> down(ClusterMap map) {
                    return List.of();
                }
            }),
    DOWN_NODES_STAY_DOWN(plan ->
            new ProductionRules(plan) {
                private final Set<DiskId> ever = new TreeSet<>();

                @Override
                List<DiskId> down(ClusterMap map) {
                    ever.addAll(super.down(map));
                    return List.copyOf(ever);
                }
            }),
    DROPS_CHUNK_EVENTS(plan ->
            new ProductionRules(plan) {
                private int eventCount;

                @Override
                @Nullable RepairRow applyChunkEvent(
                        @Nullable RepairRow row, ChunkEvent event, long emitted, long now) {
                    return eventCount++ % 10 == 9
                            ? row
                            : super.applyChunkEvent(row, event, emitted, now);
                }
            }),
    KEEPS_ROW_OF_REPAIRED_CHUNK(plan ->
            new ProductionRules(plan) {
                @Override
                @Nullable RepairRow applyChunkEvent(
                        @Nullable RepairRow row, ChunkEvent event, long emitted, long now) {
                    return event instanceof ChunkComplete
                            ? row
                            : super.applyChunkEvent(row, event, emitted, now);
                }
            }),
    AGENT_SKIPS_NEED_CHECK(plan ->
            new ProductionRules(plan) {
                @Override
                boolean isWanted(ChunkLocation location, ShardTarget target) {
                    return true;
                }
            });

    @SuppressWarnings("ImmutableEnumChecker") // Each call creates a new instance.
    final Function<SimulationPlan, ProductionRules> rules;

    InjectedDefect(Function<SimulationPlan, ProductionRules> rules) {
        this.rules = rules;
    }

    private static Function<SimulationPlan, ProductionRules> withLimits(MembershipLimits limits) {
        return plan ->
                new ProductionRules(plan) {
                    @Override
                    MembershipDecider membership() {
                        return ProductionRules.membership(limits);
                    }
                };
    }

    private static ChunkDegraded withExtraShard(ChunkDegraded emitted) {
        return new ChunkDegraded(
                emitted.chunk(), emitted.missing(), emitted.availableCount() + 1, emitted.layout());
    }

    private static ClusterMap with(ClusterMap map, UnaryOperator<DiskInfo> change) {
        return new ClusterMap(map.epoch(), map.disks().stream().map(change).toList());
    }

    private static DiskInfo healthy(DiskInfo node) {
        return new DiskInfo(
                node.id(),
                node.location(),
                node.endpoint(),
                node.capacityBytes(),
                DiskHealth.HEALTHY);
    }
}
