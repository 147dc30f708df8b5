package io.cyxcloud.repair.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveOrdered;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.state.ShardMove;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.balance.MoveAllowance;
import io.cyxcloud.repair.core.balance.MovesUnderWay;
import io.cyxcloud.repair.core.balance.RebalanceDecider;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Move;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Stay;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Why;
import io.cyxcloud.repair.core.pace.Pace;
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
 * Orders shard moves, in five steps per second. While the cluster is skewed it scans the chunks of the fullest nodes, and it also scans all nodes cyclically for placement rule violations. The repair pipeline executes the moves. Nothing is ordered until every writable node has reported its usage. Blocking; used by one thread of one process.
 */
final class Rebalancer {
    /**
 * Per source node and step. At 400 KiB per shard this is over ten times the rate limit.
 */
    private static final int CHUNKS_PER_GIVER_MAX = 20;

    /**
 * Chunks checked for rule violations per step, which is a million chunks in 90 minutes.
 */
    private static final int CHUNKS_AROUND_MAX = 40;

    /**
 * Move orders of a previous leader that one step checks.
 */
    private static final int RECALLED_MAX = 500;

    /**
 * Source nodes scanned for balance per step. The next step continues with the others.
 */
    private static final int GIVERS_MAX = 32;

    /**
 * Delay after a full scan of a node found nothing to move. A cluster map change ends it.
 */
    private static final long REST_MS = 600_000;

    /**
 * Delay after a full rule scan of a node with no moves in flight and all chunks fully redundant. A cluster map change ends it.
 */
    private static final long ROUND_REST_MS = 60_000;

    /**
 * Age after which a node's usage report is discarded.
 */
    private static final long HEARD_WITHIN_MS = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);

    private record Heard(long usedBytes, long atMs) {}

    private final BalanceLimits limits;
    private final HeldChunks chunks;
    private final Supplier<ClusterMap> map;
    private final Supplier<Pace> pace;
    private final Consumer<ShardMoveOrdered> orders;
    private final MoveAllowance allowance;
    private final MovesUnderWay moves = new MovesUnderWay();
    private final Map<ChunkId, ShardMoveOrdered> left = new LinkedHashMap<>();
    private final Map<NodeId, Heard> heard = new HashMap<>();
    private final Map<NodeId, HeldWalk> walks = new HashMap<>();
    private final Map<NodeId, HeldWalk> rounds = new HashMap<>();
    private RepairCluster cluster = RepairCluster.over(ClusterMap.EMPTY);
    private ClusterBalance balance = ClusterBalance.of(ClusterMap.EMPTY, Map.of());
    private final Map<NodeId, Long> restsUntilMs = new HashMap<>();
    private final Map<NodeId, Long> nextRoundMs = new HashMap<>();
    private final Set<NodeId> gave = new HashSet<>();
    private long notWholeMs;
    private boolean skewed;
    private int round;
    private int turn;

    /**
 * Creates a rebalancer with no moves in flight.
 * @param map supplies the latest cluster map
 * @param pace supplies the throttle that protects gateway reads
 * @param orders publishes a move order and returns once it is in the log
 */
    Rebalancer(
            BalanceLimits limits,
            HeldChunks chunks,
            Supplier<ClusterMap> map,
            Supplier<Pace> pace,
            Consumer<ShardMoveOrdered> orders) {
        this.limits = limits;
        this.chunks = chunks;
        this.map = map;
        this.pace = pace;
        this.orders = orders;
        this.allowance = new MoveAllowance(limits.bytesPerHour(), limits.linkBytesPerHour());
    }

    void heard(Heartbeat beat, long nowMs) {
        heard.put(beat.node(), new Heard(beat.keptBytes(), nowMs));
    }

    /**
 * Takes over from a previous leader. No new move is ordered until the inherited orders have been checked, and every node's burst is treated as spent.
 * @param recent orders within the move timeout, oldest first
 */
    void takeOver(List<ShardMoveOrdered> recent, long nowMs) {
        forget();
        recent.forEach(order -> left.put(order.chunk(), order));
        allowance.advance(nowMs, pace.get());
        map.get().nodes().forEach(allowance::takeBurst);
    }

    /**
 * Discards all state after the loss of leadership.
 */
    void forget() {
        heard.clear();
        moves.clear();
        left.clear();
        walks.clear();
        rounds.clear();
        restsUntilMs.clear();
        nextRoundMs.clear();
        gave.clear();
        skewed = false;
    }

    void step(long nowMs) {
        allowance.advance(nowMs, pace.get());
        ClusterMap now = map.get();
        if (now.epoch() != cluster.epoch()) {
            cluster = RepairCluster.over(now);
            restsUntilMs.clear();
            nextRoundMs.clear();
        }
        for (ChunkId chunk : moves.due(nowMs)) {
            followUp(chunk, nowMs);
        }
        if (!left.isEmpty()) {
            recall();
            return;
        }
        heard.values().removeIf(node -> nowMs - node.atMs() > HEARD_WITHIN_MS);
        List<NodeId> takers =
                now.nodes().stream()
                        .filter(node -> node.health().takesShards())
                        .map(NodeInfo::id)
                        .toList();
        walks.keySet().retainAll(takers);
        rounds.keySet().retainAll(takers);
        if (now.rebalancePaused() || takers.isEmpty() || !heard.keySet().containsAll(takers)) {
            return;
        }
        Map<NodeId, Long> usedBytes = new HashMap<>();
        heard.forEach((node, said) -> usedBytes.put(node, said.usedBytes()));
        balance = ClusterBalance.of(now, moves.foreseen(usedBytes));
        boolean wasSkewed = skewed;
        skewed = limits.isSkewed(skewed, balance.skew());
        if (skewed != wasSkewed) {
            LOG.info(
                    "nodes are {}: cluster utilization {}, skew {}",
                    skewed ? "unbalanced" : "balanced",
                    balance.clusterShare(),
                    balance.skew());
        }
        if (skewed) {
            even(balance.givers(limits.skewEnd()), nowMs);
        }
        lookAround(takers.get(Math.floorMod(round, takers.size())), nowMs);
    }

    /**
 * Scans one node at a time. The first nodes already cover most chunks, and scans in parallel would all visit the same chunks.
 */
    private void lookAround(NodeId node, long nowMs) {
        if (nextRoundMs.getOrDefault(node, 0L) > nowMs) {
            round++;
            return;
        }
        boolean cameRound = walk(rounds, node).go(CHUNKS_AROUND_MAX, chunk -> look(chunk, nowMs));
        if (cameRound) {
            round++;
        }
        if (cameRound && moves.count() == 0 && nowMs - notWholeMs > ROUND_REST_MS) {
            nextRoundMs.put(node, nowMs + ROUND_REST_MS);
        }
    }

    /**
 * Checks a batch of inherited orders and starts tracking those still in flight.
 */
    private void recall() {
        for (ShardMoveOrdered order : left.values().stream().limit(RECALLED_MAX).toList()) {
            if (!moves.hasRoom()) {
                return;
            }
            left.remove(order.chunk());
            ShardMove move = new ShardMove(order.shard().index(), order.from(), order.to());
            chunks.locate(order.chunk())
                    .filter(chunk -> !MovesUnderWay.isDone(move, chunk))
                    .ifPresent(chunk ->
                            moves.begin(order.chunk(), move, chunk.shardSizeBytes(), order.atMs()));
        }
    }

    private void even(List<NodeId> givers, long nowMs) {
        for (int i = 0; i < Math.min(GIVERS_MAX, givers.size()); i++) {
            NodeId giver = givers.get(Math.floorMod(turn++, givers.size()));
            if (!allowance.has(giver) || restsUntilMs.getOrDefault(giver, 0L) > nowMs) {
                continue;
            }
            boolean cameRound =
                    walk(walks, giver).go(CHUNKS_PER_GIVER_MAX, chunk -> look(chunk, nowMs));
            if (cameRound && !gave.remove(giver)) {
                restsUntilMs.put(giver, nowMs + REST_MS);
            }
        }
    }

    private HeldWalk walk(Map<NodeId, HeldWalk> which, NodeId node) {
        return which.computeIfAbsent(node, _ -> new HeldWalk(chunks, node));
    }

    /**
 * Orders a move for the chunk if needed. Returns false if the chunk must be evaluated again.
 */
    private boolean look(ChunkId chunk, long nowMs) {
        if (!moves.hasRoom()) {
            return false;
        }
        Optional<ChunkLocation> location =
                moves.contains(chunk) ? Optional.empty() : chunks.locate(chunk);
        if (location.isEmpty()) {
            return true;
        }
        return switch (RebalanceDecider.decide(
                location.get(), cluster, balance, allowance, limits, skewed)) {
            case Stay(Why why) -> {
                notWholeMs = why == Why.NOT_WHOLE ? nowMs : notWholeMs;
                yield why != Why.BUDGET;
            }
            case Move move -> {
                order(location.get(), move, nowMs);
                yield true;
            }
        };
    }

    private void order(ChunkLocation chunk, Move move, long nowMs) {
        NodeInfo from = cluster.node(move.from()).orElseThrow();
        NodeInfo to = cluster.node(move.to()).orElseThrow();
        int bytes = chunk.shardSizeBytes();
        orders.accept(
                new ShardMoveOrdered(
                        new ShardId(chunk.chunk(), move.index()),
                        move.from(),
                        move.to(),
                        move.reason().text(),
                        nowMs));
        gave.add(move.from());
        allowance.take(from, to, bytes);
        if (balance.shares().containsKey(move.from())) {
            balance = balance.with(move.from(), move.to(), bytes);
        }
        moves.begin(
                chunk.chunk(), new ShardMove(move.index(), move.from(), move.to()), bytes, nowMs);
    }

    private void followUp(ChunkId chunk, long nowMs) {
        ShardMove move = moves.move(chunk);
        switch (moves.looked(chunk, chunks.locate(chunk), nowMs)) {
            case UNDER_WAY, ENDED -> {}
            case GIVEN_UP -> {
                LOG.warn("{} timed out; the shard stays on its current node", move);
                orders.accept(
                        new ShardMoveOrdered(
                                new ShardId(chunk, move.index()),
                                move.to(),
                                move.from(),
                                "the move timed out",
                                nowMs));
            }
        }
    }
}
