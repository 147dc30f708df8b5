package io.cyxcloud.repair.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.api.row.ShardMove;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.balance.InFlightMoves;
import io.cyxcloud.repair.core.balance.MoveRateLimiter;
import io.cyxcloud.repair.core.balance.RebalanceDecider;
import io.cyxcloud.repair.core.balance.RebalanceDecision;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Move;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Stay;
import io.cyxcloud.repair.core.balance.RebalanceDecision.StayReason;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders shard moves in small steps. While the cluster is skewed it scans the chunks of the fullest
 * disks, and it also scans all disks cyclically for placement rule violations. The repair pipeline
 * executes the moves. Nothing is ordered until every writable disk has reported its usage.
 * Blocking; used by one thread of one process.
 */
final class Rebalancer {
    /** Per source disk and step. That is about as many moves as complete in the whole cluster. */
    private static final int CHUNKS_PER_SOURCE_MAX = 20;

    /**
     * Chunks checked for rule violations per step. A million chunks take 7 hours while there is
     * nothing to move, and 90 minutes otherwise.
     */
    private static final int RULE_SCAN_CHUNKS_MAX = 40;

    /** Move orders of a previous leader that one step checks. */
    private static final int ADOPTED_PER_STEP_MAX = 500;

    /** Source disks scanned for balance per step. The next step continues with the others. */
    private static final int SOURCES_PER_STEP_MAX = 32;

    /** Delay after a full scan of a disk found nothing to move. A cluster map change ends it. */
    private static final long BALANCE_SCAN_IDLE_MS = 600_000;

    /**
     * Delay after a full rule scan of a disk with no moves in flight and all chunks fully
     * redundant. A cluster map change ends it.
     */
    private static final long RULE_SCAN_IDLE_MS = 60_000;

    /** Age after which a disk's usage report is discarded. */
    private static final long USAGE_AGE_MS_MAX = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);

    private record DiskUsage(long usedBytes, long atMs) {}

    private final BalanceLimits limits;
    private final HeldChunks chunks;
    private final Supplier<ClusterMap> map;
    private final Supplier<BackgroundThrottle> throttle;
    private final Consumer<ShardMoveRequested> orders;
    private final MoveRateLimiter rateLimiter;
    private final InFlightMoves moves = new InFlightMoves();
    private final Map<ChunkId, ShardMoveRequested> inheritedOrders = new LinkedHashMap<>();
    private final Map<DiskId, DiskUsage> usageByDisk = new HashMap<>();
    private final Map<DiskId, DiskChunkScan> balanceScans = new HashMap<>();
    private final Map<DiskId, DiskChunkScan> ruleScans = new HashMap<>();
    private RepairCluster cluster = RepairCluster.over(ClusterMap.EMPTY);
    private ClusterBalance balance = ClusterBalance.of(ClusterMap.EMPTY, Map.of());
    private final Map<DiskId, Long> nextBalanceScanMs = new HashMap<>();
    private final Map<DiskId, Long> nextRuleScanMs = new HashMap<>();
    private final Set<DiskId> productiveSources = new HashSet<>();
    private long lastUnsettledMs;
    private boolean skewed;
    private int ruleScanCursor;
    private int sourceCursor;

    /**
     * Creates a rebalancer with no moves in flight.
     *
     * @param map supplies the latest cluster map
     * @param throttle supplies the throttle that protects gateway reads
     * @param orders publishes a move order; after a failure, call {@link #takeOver}
     */
    Rebalancer(
            BalanceLimits limits,
            HeldChunks chunks,
            Supplier<ClusterMap> map,
            Supplier<BackgroundThrottle> throttle,
            Consumer<ShardMoveRequested> orders) {
        this.limits = limits;
        this.chunks = chunks;
        this.map = map;
        this.throttle = throttle;
        this.orders = orders;
        this.rateLimiter = new MoveRateLimiter(limits.bytesPerHour(), limits.linkBytesPerHour());
    }

    void onHeartbeat(Heartbeat heartbeat, long nowMs) {
        usageByDisk.put(heartbeat.disk(), new DiskUsage(heartbeat.liveBytes(), nowMs));
    }

    /**
     * Takes over from a previous leader. No new move is ordered until the inherited orders have
     * been checked, and every disk's burst is treated as spent.
     *
     * @param recent orders within the move timeout, oldest first
     */
    void takeOver(List<ShardMoveRequested> recent, long nowMs) {
        reset();
        recent.forEach(order -> inheritedOrders.put(order.chunk(), order));
        rateLimiter.advance(nowMs, throttle.get());
        map.get().disks().forEach(rateLimiter::consumeBurst);
    }

    /** Discards all state after the loss of leadership. */
    void reset() {
        usageByDisk.clear();
        moves.clear();
        inheritedOrders.clear();
        balanceScans.clear();
        ruleScans.clear();
        nextBalanceScanMs.clear();
        nextRuleScanMs.clear();
        productiveSources.clear();
        skewed = false;
    }

    /** Returns whether the disks are balanced and no move is in flight. */
    boolean isIdle() {
        return !skewed && moves.count() == 0 && inheritedOrders.isEmpty();
    }

    void step(long nowMs) {
        rateLimiter.advance(nowMs, throttle.get());
        ClusterMap now = map.get();
        if (now.epoch() != cluster.epoch()) {
            cluster = RepairCluster.over(now);
            nextBalanceScanMs.clear();
            nextRuleScanMs.clear();
        }
        for (ChunkId chunk : moves.due(nowMs)) {
            checkProgress(chunk, nowMs);
        }
        if (!inheritedOrders.isEmpty()) {
            adoptInheritedOrders();
            return;
        }
        usageByDisk.values().removeIf(disk -> nowMs - disk.atMs() > USAGE_AGE_MS_MAX);
        List<DiskId> writableDisks =
                now.disks().stream()
                        .filter(disk -> disk.health().acceptsShards())
                        .map(DiskInfo::id)
                        .toList();
        balanceScans.keySet().retainAll(writableDisks);
        ruleScans.keySet().retainAll(writableDisks);
        if (now.rebalancePaused()
                || writableDisks.isEmpty()
                || !usageByDisk.keySet().containsAll(writableDisks)) {
            return;
        }
        Map<DiskId, Long> usedBytes = new HashMap<>();
        usageByDisk.forEach((disk, usage) -> usedBytes.put(disk, usage.usedBytes()));
        balance = ClusterBalance.of(now, moves.projectedUsage(usedBytes));
        boolean wasSkewed = skewed;
        skewed = limits.isSkewed(skewed, balance.skew());
        if (skewed != wasSkewed) {
            LOG.info(
                    "disks are {}: cluster utilization {}, skew {}",
                    skewed ? "unbalanced" : "balanced",
                    balance.clusterUtilization(),
                    balance.skew());
        }
        if (skewed) {
            scanForBalance(balance.sources(limits.skewEnd()), nowMs);
        }
        scanForViolations(
                writableDisks.get(Math.floorMod(ruleScanCursor, writableDisks.size())), nowMs);
    }

    /**
     * Scans one disk at a time. The first disks already cover most chunks, and scans in parallel
     * would all visit the same chunks.
     */
    private void scanForViolations(DiskId disk, long nowMs) {
        if (nextRuleScanMs.getOrDefault(disk, 0L) > nowMs) {
            ruleScanCursor++;
            return;
        }
        boolean wrapped =
                scanOf(ruleScans, disk)
                        .advance(RULE_SCAN_CHUNKS_MAX, chunk -> evaluate(chunk, nowMs));
        if (wrapped) {
            ruleScanCursor++;
        }
        if (wrapped && moves.count() == 0 && nowMs - lastUnsettledMs > RULE_SCAN_IDLE_MS) {
            nextRuleScanMs.put(disk, nowMs + RULE_SCAN_IDLE_MS);
        }
    }

    /** Checks a batch of inherited orders and starts tracking those still in flight. */
    private void adoptInheritedOrders() {
        for (ShardMoveRequested order :
                inheritedOrders.values().stream().limit(ADOPTED_PER_STEP_MAX).toList()) {
            if (!moves.hasCapacity()) {
                return;
            }
            inheritedOrders.remove(order.chunk());
            ShardMove move = new ShardMove(order.shard().index(), order.from(), order.to());
            chunks.locate(order.chunk())
                    .filter(chunk -> !InFlightMoves.isDone(move, chunk))
                    .ifPresent(chunk ->
                            moves.begin(order.chunk(), move, chunk.shardSizeBytes(), order.atMs()));
        }
    }

    private void scanForBalance(List<DiskId> sources, long nowMs) {
        for (int i = 0; i < Math.min(SOURCES_PER_STEP_MAX, sources.size()); i++) {
            DiskId source = sources.get(Math.floorMod(sourceCursor++, sources.size()));
            if (!rateLimiter.permits(source)
                    || nextBalanceScanMs.getOrDefault(source, 0L) > nowMs) {
                continue;
            }
            boolean wrapped =
                    scanOf(balanceScans, source)
                            .advance(
                                    CHUNKS_PER_SOURCE_MAX,
                                    chunk -> {
                                        if (moves.contains(
                                                chunk)) { // Another of its shards may follow.
                                            productiveSources.add(source);
                                        }
                                        return evaluate(chunk, nowMs);
                                    });
            if (wrapped && !productiveSources.remove(source)) {
                nextBalanceScanMs.put(source, nowMs + BALANCE_SCAN_IDLE_MS);
            }
        }
    }

    private DiskChunkScan scanOf(Map<DiskId, DiskChunkScan> scans, DiskId disk) {
        return scans.computeIfAbsent(disk, _ -> new DiskChunkScan(chunks, disk));
    }

    /**
     * Orders a move for the chunk if needed. Returns false if the chunk must be evaluated again.
     */
    private boolean evaluate(ChunkId chunk, long nowMs) {
        if (!moves.hasCapacity()) {
            return false;
        }
        Optional<ChunkLocation> location =
                moves.contains(chunk) ? Optional.empty() : chunks.locateStale(chunk);
        if (location.isPresent() && decide(location.get()) instanceof Move) {
            location = chunks.locate(chunk); // Only the current location justifies a move.
        }
        if (location.isEmpty()) {
            return true;
        }
        return switch (decide(location.get())) {
            case Stay(StayReason why) -> {
                lastUnsettledMs = why == StayReason.UNSETTLED ? nowMs : lastUnsettledMs;
                yield why != StayReason.BUDGET;
            }
            case Move move -> {
                order(location.get(), move, nowMs);
                yield true;
            }
        };
    }

    private RebalanceDecision decide(ChunkLocation chunk) {
        return RebalanceDecider.decide(chunk, cluster, balance, rateLimiter, limits, skewed);
    }

    private void order(ChunkLocation chunk, Move move, long nowMs) {
        DiskInfo from = cluster.disk(move.from()).orElseThrow();
        DiskInfo to = cluster.disk(move.to()).orElseThrow();
        int bytes = chunk.shardSizeBytes();
        orders.accept(
                new ShardMoveRequested(
                        new ShardId(chunk.chunk(), move.index()),
                        move.from(),
                        move.to(),
                        move.reason().text(),
                        nowMs));
        productiveSources.add(move.from());
        rateLimiter.consume(from, to, bytes);
        if (balance.utilizations().containsKey(move.from())) {
            balance = balance.withMove(move.from(), move.to(), bytes);
        }
        moves.begin(
                chunk.chunk(), new ShardMove(move.index(), move.from(), move.to()), bytes, nowMs);
    }

    private void checkProgress(ChunkId chunk, long nowMs) {
        ShardMove move = moves.move(chunk);
        switch (moves.update(chunk, chunks.locate(chunk), nowMs)) {
            case IN_FLIGHT, ENDED -> {}
            case TIMED_OUT -> {
                LOG.warn("{} timed out; the shard stays on its current disk", move);
                orders.accept(
                        new ShardMoveRequested(
                                new ShardId(chunk, move.index()),
                                move.to(),
                                move.from(),
                                "the move timed out",
                                nowMs));
            }
        }
    }
}
