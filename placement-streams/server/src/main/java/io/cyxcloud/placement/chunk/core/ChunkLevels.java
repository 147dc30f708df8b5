package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Assigns each chunk the redundancy level under which it is counted. A level names no disk, so the
 * number of levels depends only on the scheme. It is packed into a number, because every shard
 * acknowledgement moves a chunk to another one. Immutable.
 *
 * <pre>
 * 9 bits each, from the lowest:
 * | flags | available shards | losses survived + 1 | domains survived, for each FailureDomain |
 * </pre>
 */
public final class ChunkLevels {
    /** The level of a chunk that is not counted. */
    public static final long NONE = 0;

    private static final int FIELD_BITS = 9;
    private static final int COUNTED = 1;
    private static final int SETTLING = 2;
    private static final int AWAITED = 4;
    private static final int ERASED = 8;
    private static final int LOST_BACKUP = 16;
    private static final List<FailureDomain> KINDS = List.of(FailureDomain.values());

    /** Each disk's domain of each kind, as a number. */
    private final Map<DiskId, int[]> domains = new HashMap<>();

    /** Takes the disks' locations. A shard on any other disk does not help to survive a loss. */
    public ChunkLevels(List<DiskInfo> disks) {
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

    /** Returns whether the chunk lacks its placement or quorum. Only then does a commit matter. */
    public static boolean isUnconfirmed(ChunkRow row) {
        return row.shape() == null ? !row.released() : ChunkHealthEvaluator.awaitsQuorum(row);
    }

    /** Returns whether the chunks of a level are committed but {@link #isUnconfirmed}. */
    public static boolean isAwaited(long level) {
        return (level & AWAITED) != 0;
    }

    /**
     * Returns whether the chunks of a level are unreadable, and their disks have dropped copies.
     */
    public static boolean isErased(long level) {
        return (level & ERASED) != 0;
    }

    /** Returns whether the chunks of a level are unreadable, and not being written. */
    public static boolean isLost(long level) {
        return level != NONE && (level & SETTLING) == 0 && field(level, 2) == 0;
    }

    /** Returns whether a disk has deleted or lost a copy. */
    public static boolean hasGoneCopy(ChunkRow row) {
        return row.holders().stream().anyMatch(copy -> copy.state() == ShardState.GONE);
    }

    /** Returns a chunk's level, which keeps unreadable backup files apart from users' data. */
    public long of(ChunkId chunk, ChunkRow row, UnavailableDisks unavailable, boolean isCommitted) {
        long level = of(row, unavailable, isCommitted);
        return isLost(level) && SystemBucket.owns(chunk.stream()) ? level | LOST_BACKUP : level;
    }

    /** Returns a row's level. If it is awaited, its unacknowledged shards count as missing. */
    public long of(ChunkRow row, UnavailableDisks unavailable, boolean isCommitted) {
        if (isCommitted && isUnconfirmed(row)) {
            return COUNTED | AWAITED | of(ChunkFold.evaluateOverdue(row), unavailable, false);
        }
        ChunkShape shape = row.shape();
        if (shape == null || row.released()) {
            return NONE;
        }
        RedundancyScheme scheme = shape.scheme();
        BitSet available = ChunkHealthEvaluator.availableShards(row, unavailable);
        int count = available.cardinality();
        boolean isComplete = count == scheme.totalShards();
        int losses =
                isComplete ? scheme.lossesSurvivedByAny(count) : scheme.lossesSurvived(available);
        long level = COUNTED | pack(1, count) | pack(2, losses + 1);
        level |= losses < 0 && hasGoneCopy(row) ? ERASED : 0;
        boolean isSettling =
                !isComplete
                        && (isUnconfirmed(row)
                                || ChunkHealthEvaluator.health(row, unavailable)
                                        .missing()
                                        .isEmpty());
        return level | (isSettling ? SETTLING : domainsSurvived(row, unavailable, count - losses));
    }

    /** Describes the chunks of one coding and level. */
    static ChunkCount count(ChunkCoding coding, long level, long chunkCount, long dataBytes) {
        List<Integer> survived =
                level < pack(3, 1)
                        ? List.of()
                        : IntStream.range(0, KINDS.size())
                                .mapToObj(kind -> field(level, 3 + kind))
                                .toList();
        return new ChunkCount(
                coding,
                field(level, 1),
                field(level, 2) - 1,
                (level & SETTLING) != 0,
                chunkCount,
                dataBytes,
                survived,
                (level & LOST_BACKUP) != 0);
    }

    /** Counts one copy of each shard, because any others are about to be deleted. */
    private long domainsSurvived(ChunkRow row, UnavailableDisks unavailable, int neededCount) {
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
        int losses = places.size() - neededCount;
        long survived = 0;
        for (int kind = 0; kind < KINDS.size() && losses > 0; kind++) {
            Map<Integer, Integer> sizes = new HashMap<>();
            for (int[] place : places) {
                sizes.merge(place[kind], 1, Integer::sum);
            }
            survived |=
                    pack(
                            3 + kind,
                            FaultTolerance.toleratedFailures(List.copyOf(sizes.values()), losses));
        }
        return survived;
    }

    private static long pack(int index, int value) {
        return (long) Objects.checkIndex(value, 1 << FIELD_BITS) << (index * FIELD_BITS);
    }

    private static int field(long level, int index) {
        return (int) (level >> (index * FIELD_BITS)) & ((1 << FIELD_BITS) - 1);
    }
}
