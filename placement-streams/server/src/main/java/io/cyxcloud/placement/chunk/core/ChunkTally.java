package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds up chunks by their {@link ChunkLevels level}. The number of counts is bounded by codings
 * times shards, regardless of the number of chunks. Not thread-safe.
 */
public final class ChunkTally {
    private static final Comparator<ChunkCount> ORDER =
            Comparator.comparing(ChunkCount::storageClass)
                    .thenComparing(Comparator.comparingInt(ChunkCount::availableCount).reversed())
                    .thenComparing(ChunkCount::settling)
                    .thenComparingInt(ChunkCount::lossesSurvived)
                    .thenComparing(count -> count.coding().toString());

    /** A number of chunks or shards, and their size. */
    public record Sum(long count, long bytes) {
        public static final Sum ZERO = new Sum(0, 0);

        /** Returns null for zero, so that {@link Map#merge} removes the entry. */
        public @Nullable Sum plus(Sum other) {
            Sum sum = new Sum(count + other.count, bytes + other.bytes);
            return sum.equals(ZERO) ? null : sum;
        }
    }

    private record Group(ChunkCoding coding, long level) {}

    private final Map<Group, Sum> sums = new HashMap<>();

    /** Returns the coding under which a chunk is counted. */
    public static ChunkCoding coding(@Nullable ChunkShape shape) {
        return shape == null
                ? ChunkCoding.UNKNOWN
                : new ChunkCoding(shape.storageClass(), shape.scheme(), shape.datacenters());
    }

    /** Returns what a chunk adds to its level, or takes from it if the sign is -1. */
    public static Sum sum(ChunkRow row, int sign) {
        return new Sum(sign, row.shape() == null ? 0 : (long) sign * row.shape().lengthBytes());
    }

    /** Adds a chunk to a level, or removes it if the sign is -1. */
    public void add(ChunkRow row, long level, int sign) {
        add(coding(row.shape()), level, sum(row, sign));
    }

    /** Removes the degraded chunks of some levels, and returns whether there were any. */
    public boolean removeDegraded(LongPredicate levels) {
        return sums.keySet()
                .removeIf(group ->
                        levels.test(group.level())
                                && ChunkLevels.count(group.coding(), group.level(), 0, 0)
                                        .isDegraded());
    }

    public void add(ChunkCoding coding, long level, Sum sum) {
        if (level != ChunkLevels.NONE) {
            sums.merge(new Group(coding, level), sum, Sum::plus);
        }
    }

    /** Returns the counts by storage class, with the most available shards first. */
    public List<ChunkCount> counts() {
        Map<ChunkCount, ChunkCount> counts = new TreeMap<>(ORDER);
        sums.forEach((group, sum) -> {
            ChunkCount count =
                    ChunkLevels.count(group.coding(), group.level(), sum.count(), sum.bytes());
            counts.merge(count, count, ChunkCount::plus);
        });
        return List.copyOf(counts.values());
    }
}
