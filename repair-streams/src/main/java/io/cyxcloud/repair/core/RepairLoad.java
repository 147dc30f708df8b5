package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkSurvey;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.state.ShardHolder;
import io.cyxcloud.events.state.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.repair.core.pace.Pace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks in-flight repairs and checks whether another one fits the budget. Not thread-safe: callers must hold this object's lock while they decide and begin a repair.
 * 
 * <p>All tasks of a process share one instance, but each task knows only its own chunks. The instance records the urgency at which each task was last blocked, so that no task takes capacity that a more urgent chunk is waiting for.
 */
public final class RepairLoad {
    private final RepairBudget budget;
    private final Supplier<Pace> pace;
    private final Map<ChunkId, Taken> repairs = new HashMap<>();
    private final Map<NodeId, Integer> countByNode = new HashMap<>();
    private final Map<NodeId, Long> bytesByNode = new HashMap<>();
    private final Map<String, Long> bytesByDatacenter = new HashMap<>();
    private final Map<RepairShare, Urgency> refused = new HashMap<>();
    private long bytes;

    /**
 * The budget reserved by one in-flight repair.
 * @param arriving bytes that each datacenter receives from others
 */
    private record Taken(
            List<ShardTarget> targets, long shardBytes, long bytes, Map<String, Long> arriving) {}

    /**
 * Creates a tracker with no repairs in flight.
 * @param pace supplies the throttle that protects gateway reads; called for each decision
 */
    public RepairLoad(RepairBudget budget, Supplier<Pace> pace) {
        this.budget = budget;
        this.pace = pace;
    }

    /**
 * Creates an unthrottled tracker.
 */
    public RepairLoad(RepairBudget budget) {
        this(budget, () -> Pace.FULL);
    }

    /**
 * Returns whether the process-wide budget allows the task to repair these shards.
 */
    boolean hasRoom(
            RepairShare task,
            Urgency urgency,
            ChunkSurvey survey,
            List<Integer> shards,
            long nowMs) {
        boolean goesBefore =
                refused.entrySet().stream()
                        .allMatch(other ->
                                other.getKey() == task
                                        || urgency.rank() <= other.getValue().rank());
        return goesBefore && hasRoom(urgency, survey, shards, nowMs);
    }

    private boolean hasRoom(Urgency urgency, ChunkSurvey survey, List<Integer> shards, long nowMs) {
        return repairs.size() < budget.repairsMax(urgency, pace.get(), nowMs)
                && (repairs.isEmpty()
                        || bytes + bytesOf(survey, shards) <= budget.bytesMax(urgency));
    }

    /**
 * Records the urgency of the task's chunk that is waiting for budget, or null if none is known.
 */
    void refused(RepairShare task, @Nullable Urgency urgency) {
        if (urgency == null) {
            refused.remove(task);
        } else {
            refused.put(task, urgency);
        }
    }

    /**
 * Returns a predicate for nodes that can accept another shard and whose datacenter can receive its source shards. It caches per datacenter, so use it for one decision on one thread.
 */
    Predicate<NodeId> nodesWithRoom(
            Urgency urgency, ChunkSurvey survey, List<Integer> shards, RepairCluster cluster) {
        Map<String, Boolean> links = new HashMap<>();
        return node ->
                hasRoom(node, urgency, survey)
                        && links.computeIfAbsent(
                                cluster.datacenter(node),
                                there -> hasLink(there, survey, shards, cluster));
    }

    private boolean hasRoom(NodeId node, Urgency urgency, ChunkSurvey survey) {
        int count = countByNode.getOrDefault(node, 0);
        return count == 0
                || (count < budget.repairsPerNodeMax(urgency, pace.get(), node)
                        && bytesByNode.getOrDefault(node, 0L) + survey.shardSizeBytes()
                                <= budget.bytesPerNodeMax());
    }

    private boolean hasLink(
            String datacenter, ChunkSurvey survey, List<Integer> shards, RepairCluster cluster) {
        long arriving = bytesByDatacenter.getOrDefault(datacenter, 0L);
        return arriving == 0
                || arriving + arriving(datacenter, survey, shards, cluster)
                        <= budget.bytesPerLinkMax();
    }

    void begin(RepairScheduled command, ChunkSurvey survey, RepairCluster cluster) {
        ChunkId chunk = command.shard().chunk();
        end(chunk);
        List<ShardTarget> targets = command.targets();
        List<Integer> shards = targets.stream().map(ShardTarget::index).toList();
        Taken taken =
                new Taken(
                        targets,
                        survey.shardSizeBytes(),
                        bytesOf(survey, shards),
                        targets.stream()
                                .map(target -> cluster.datacenter(target.node()))
                                .distinct()
                                .collect(
                                        Collectors.toMap(
                                                there -> there,
                                                there ->
                                                        arriving(there, survey, shards, cluster))));
        repairs.put(chunk, taken);
        bytes += taken.bytes();
        taken.arriving().forEach((there, more) -> bytesByDatacenter.merge(there, more, Long::sum));
        for (ShardTarget target : targets) {
            countByNode.merge(target.node(), 1, Integer::sum);
            bytesByNode.merge(target.node(), taken.shardBytes(), Long::sum);
        }
    }

    /**
 * Releases the chunk's reservation, if it has one.
 */
    void end(ChunkId chunk) {
        Taken taken = repairs.remove(chunk);
        if (taken == null) {
            return;
        }
        bytes -= taken.bytes();
        taken.arriving()
                .forEach((there, less) ->
                        bytesByDatacenter.compute(
                                there, (_, sum) -> sum == null || sum <= less ? null : sum - less));
        for (ShardTarget target : taken.targets()) {
            if (countByNode.merge(target.node(), -1, Integer::sum) == 0) {
                countByNode.remove(target.node());
                bytesByNode.remove(target.node());
            } else {
                bytesByNode.merge(target.node(), -taken.shardBytes(), Long::sum);
            }
        }
    }

    /**
 * Returns the number of repairs in flight.
 */
    public int count() {
        return repairs.size();
    }

    /**
 * Returns the bytes read from other datacenters, assuming that local shards are read first.
 */
    private static long arriving(
            String datacenter, ChunkSurvey survey, List<Integer> shards, RepairCluster cluster) {
        Set<Integer> there =
                survey.holders().stream()
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .filter(holder -> !shards.contains(holder.index()))
                        .filter(holder -> cluster.datacenter(holder.node()).equals(datacenter))
                        .map(ShardHolder::index)
                        .collect(Collectors.toSet());
        int read = survey.scheme().shardsRead(shards);
        return (long) survey.shardSizeBytes() * Math.max(0, read - there.size());
    }

    /**
 * Returns the bytes read and written, assuming that no other shard is missing.
 */
    private static long bytesOf(ChunkSurvey survey, List<Integer> shards) {
        return (long) survey.shardSizeBytes()
                * (survey.scheme().shardsRead(shards) + shards.size());
    }
}
