package io.cyxcloud.admin.status.core;

import io.cyxcloud.placement.api.query.ChunkCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chunk counts by storage class and number of available shards.
 *
 * @param classes sorted by name
 * @param ageMs the time since counting started
 * @param recounting whether some chunks are omitted, or may have fewer shards than counted
 */
public record RedundancySummary(List<ClassLevels> classes, long ageMs, boolean recounting) {
    static final String RECOUNTING = "the chunks are still being counted";

    /**
     * The chunk counts of one storage class in one scheme and region.
     *
     * @param shardCount the shards of a fully redundant chunk
     * @param levels sorted by available shards, descending
     */
    public record ClassLevels(String storageClass, int shardCount, List<ChunkCount> levels) {
        public ClassLevels {
            levels = List.copyOf(levels);
        }
    }

    public RedundancySummary {
        classes = List.copyOf(classes);
    }

    /** Sums the counts of all partitions. */
    public static RedundancySummary of(List<ChunkCount> counts, long ageMs, boolean recounting) {
        Map<ChunkCount, List<ChunkCount>> byClass =
                new TreeMap<>(
                        Comparator.comparing(ChunkCount::storageClass)
                                .thenComparing(count -> count.coding().toString()));
        for (ChunkCount count : counts) {
            add(byClass.computeIfAbsent(count, _ -> new ArrayList<>()), count);
        }
        List<ClassLevels> classes = new ArrayList<>();
        byClass.forEach((first, levels) -> {
            levels.sort(
                    Comparator.comparingInt(ChunkCount::availableCount)
                            .reversed()
                            .thenComparing(ChunkCount::settling)
                            .thenComparing(
                                    Comparator.comparingInt(ChunkCount::lossesSurvived)
                                            .reversed()));
            classes.add(new ClassLevels(first.storageClass(), first.shardCount(), levels));
        });
        return new RedundancySummary(classes, ageMs, recounting);
    }

    /** Returns the number of chunks with all shards available. */
    public long fullyRedundantCount() {
        return sum(count -> count.availableCount() == count.shardCount());
    }

    /** Returns the number of chunks whose shards are still being written. */
    public long settlingCount() {
        return sum(ChunkCount::settling);
    }

    /** Returns the number of readable chunks that are missing shards. */
    public long degradedCount() {
        return sum(count -> count.isDegraded() && count.lossesSurvived() >= 0);
    }

    /** Returns the number of degraded chunks that may not survive another loss. */
    public long criticalCount() {
        return sum(count -> count.isDegraded() && count.lossesSurvived() == 0);
    }

    /** Returns the number of unreadable chunks of users' data. */
    public long lostCount() {
        return sum(count -> count.isDegraded() && count.lossesSurvived() < 0) - lostBackupCount();
    }

    /** Returns the number of unreadable chunks of the log's backup and archive. */
    public long lostBackupCount() {
        return sum(ChunkCount::lostBackup);
    }

    public long chunkCount() {
        return sum(_ -> true);
    }

    /** Returns the total size of all chunks, excluding parity. */
    public long dataBytes() {
        return all().stream().mapToLong(ChunkCount::dataBytes).sum();
    }

    private interface LevelFilter {
        boolean test(ChunkCount count);
    }

    private long sum(LevelFilter filter) {
        return all().stream().filter(filter::test).mapToLong(ChunkCount::chunkCount).sum();
    }

    /** Returns the counts of all classes. */
    public List<ChunkCount> all() {
        return classes.stream().flatMap(one -> one.levels().stream()).toList();
    }

    private static void add(List<ChunkCount> levels, ChunkCount count) {
        for (int i = 0; i < levels.size(); i++) {
            ChunkCount level = levels.get(i);
            if (level.shardCount() == count.shardCount()
                    && level.availableCount() == count.availableCount()
                    && level.lossesSurvived() == count.lossesSurvived()
                    && level.settling() == count.settling()) {
                levels.set(i, level.plus(count));
                return;
            }
        }
        levels.add(count);
    }
}
