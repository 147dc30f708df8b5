package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts chunks by shard availability. The number of counts is bounded by codings times shards,
 * regardless of the number of chunks. Not thread-safe.
 */
public final class ChunkTally {
    private static final Comparator<ChunkCount> ORDER =
            Comparator.comparing(ChunkCount::storageClass)
                    .thenComparing(Comparator.comparingInt(ChunkCount::availableCount).reversed())
                    .thenComparing(ChunkCount::settling)
                    .thenComparingInt(ChunkCount::lossesSurvived);

    private record CountKey(
            ChunkCoding coding, int availableCount, int lossesSurvived, boolean settling) {}

    private static final List<FailureDomain> KINDS = List.of(FailureDomain.values());

    private final Map<CountKey, ChunkCount> sums = new HashMap<>();

    /** Each disk's domain of each kind, as a number. */
    private final Map<DiskId, int[]> domains = new HashMap<>();

    /** Takes the disks' locations. A shard on any other disk does not help to survive a loss. */
    public ChunkTally(List<DiskInfo> disks) {
        Map<String, Integer> numbers = new HashMap<>();
        for (DiskInfo disk : disks) {
            domains.put(
                    disk.id(),
                    KINDS.stream()
                            .mapToInt(kind ->
                                    numbers.computeIfAbsent(kind.nameOf(disk), _ -> numbers.size()))
                            .toArray());
        }
    }

    /** Returns the coding under which a chunk is counted. */
    public static ChunkCoding coding(ChunkShape shape) {
        return new ChunkCoding(shape.storageClass(), shape.scheme(), shape.datacenters());
    }

    /** Counts a chunk, unless it is not yet placed or is released. */
    public void add(ChunkRow row, UnavailableDisks unavailable) {
        ChunkShape shape = row.shape();
        if (shape == null || row.released()) {
            return;
        }
        RedundancyScheme scheme = shape.scheme();
        ChunkHealth health = ChunkHealthEvaluator.health(row, unavailable);
        boolean fullyRedundant = health.availableCount() == scheme.totalShards();
        boolean counts = ChunkHealthEvaluator.hasQuorum(row) || row.overdue();
        CountKey key =
                new CountKey(
                        coding(shape),
                        health.availableCount(),
                        fullyRedundant
                                ? scheme.lossesSurvivedByAny(scheme.totalShards())
                                : scheme.lossesSurvived(
                                        ChunkHealthEvaluator.availableShards(row, unavailable)),
                        !fullyRedundant && !(counts && !health.missing().isEmpty()));
        sums.merge(
                key,
                new ChunkCount(
                        key.coding(),
                        key.availableCount(),
                        key.lossesSurvived(),
                        key.settling(),
                        1,
                        shape.lengthBytes(),
                        domains.isEmpty() ? List.of() : domainsSurvived(row, unavailable, key)),
                ChunkCount::plus);
    }

    /** Counts a committed chunk whose placement is not in the log. No reader can find it. */
    public void addUnplaced() {
        sums.merge(
                new CountKey(ChunkCoding.UNKNOWN, 0, -1, false),
                new ChunkCount(ChunkCoding.UNKNOWN, 0, -1, false, 1, 0, List.of()),
                ChunkCount::plus);
    }

    /** Counts one copy of each shard, because any others are about to be deleted. */
    private List<Integer> domainsSurvived(
            ChunkRow row, UnavailableDisks unavailable, CountKey health) {
        BitSet seen = new BitSet();
        List<int[]> places = new ArrayList<>();
        for (ShardHolder holder : row.holders()) {
            int[] place = domains.get(holder.disk());
            if (place != null
                    && holder.state() == ShardState.STORED
                    && !unavailable.down().contains(holder.disk())
                    && !seen.get(holder.index())) {
                seen.set(holder.index());
                places.add(place);
            }
        }
        int losses = health.lossesSurvived() - (health.availableCount() - places.size());
        List<Integer> survived = new ArrayList<>();
        for (int kind = 0; kind < KINDS.size(); kind++) {
            Map<Integer, Integer> sizes = new HashMap<>();
            for (int[] place : places) {
                sizes.merge(place[kind], 1, Integer::sum);
            }
            survived.add(FaultTolerance.toleratedFailures(List.copyOf(sizes.values()), losses));
        }
        return survived;
    }

    /** Returns the counts by storage class, with the most available shards first. */
    public List<ChunkCount> counts() {
        return sums.values().stream().sorted(ORDER).toList();
    }
}
