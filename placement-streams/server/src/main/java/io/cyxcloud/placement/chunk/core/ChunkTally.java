package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.query.ChunkCoding;
import io.cyxcloud.events.query.ChunkCount;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.ChunkShape;
import io.cyxcloud.events.value.RedundancyScheme;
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

    private record Sum(long chunks, long bytes) {
        Sum plus(Sum other) {
            return new Sum(chunks + other.chunks, bytes + other.bytes);
        }
    }

    private final Map<CountKey, Sum> sums = new HashMap<>();

    /** Returns the coding under which a chunk is counted. */
    public static ChunkCoding coding(ChunkShape shape) {
        return new ChunkCoding(shape.storageClass(), shape.scheme(), shape.datacenters());
    }

    /** Counts a chunk, unless it is not yet placed or is released. */
    public void add(ChunkRow row, UnavailableNodes unavailable) {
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
        sums.merge(key, new Sum(1, shape.lengthBytes()), Sum::plus);
    }

    /** Returns the counts by storage class, with the most available shards first. */
    public List<ChunkCount> counts() {
        return sums.entrySet().stream()
                .map(entry -> {
                    CountKey key = entry.getKey();
                    return new ChunkCount(
                            key.coding(),
                            key.availableCount(),
                            key.lossesSurvived(),
                            key.settling(),
                            entry.getValue().chunks(),
                            entry.getValue().bytes());
                })
                .sorted(ORDER)
                .toList();
    }
}
