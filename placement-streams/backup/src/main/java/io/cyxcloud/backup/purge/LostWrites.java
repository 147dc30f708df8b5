package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.api.query.Remnant;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The shards that no metadata accounts for, during one purge pass. They may hold any object, and
 * they are kept for a salvage until they expire or an operator gives them up.
 *
 * <p>Those that a disk has reported are unplaced streams. But after a recovery, a disk reports them
 * only in its next reconciliation, and never if they are most of its shards or their partition is
 * missing. So this also searches the disks. Confined to the leader's thread.
 */
final class LostWrites {
    /** The disks and their metadata. Calls block. */
    interface Disks {
        Iterator<ShardPair> compare(DiskId disk);

        /** Returns whether the disk has the shard, and the metadata has no record of that. */
        boolean isUnrecorded(DiskId disk, ShardId shard);

        /** Returns whether the stream is placed or committed, and not being deleted. */
        boolean isAccounted(StreamId stream);

        void delete(DiskId disk, ShardId shard);

        void abandon(List<StreamId> streams);
    }

    /** A write in flight looks like a lost one for less than this, even by a slower clock. */
    static final long GRACE_NS = DataPathLog.PLACEMENT_DELAY_MAX.plusSeconds(10).toNanos();

    /** Bounds memory to about 10 MB. The search continues when some of them are gone. */
    private static final int FOUND_MAX = 100_000;

    // These bound the time for which one call keeps the leader from writing steps.
    static final int COMPARED_PER_POLL_MAX = 100_000;
    private static final int CHECKED_PER_POLL_MAX = 200;

    private record Found(DiskId disk, ShardId shard, long sinceNs) {}

    private record Scan(DiskId disk, Iterator<ShardPair> pairs) {}

    private final Disks disks;
    private final BooleanSupplier isForgotten;
    private final LongSupplier clockNs;
    private final Set<DiskId> searched = new HashSet<>();
    private final Queue<Found> found = new ArrayDeque<>();
    private Map<StreamId, Long> unplacedSinceNs = Map.of();
    private @Nullable Scan scan;
    private long comparedCount;
    private boolean hasUnrecordedCopies;

    LostWrites(Disks disks, BooleanSupplier isForgotten, LongSupplier clockNs) {
        this.disks = disks;
        this.isForgotten = isForgotten;
        this.clockNs = clockNs;
    }

    /** Abandons the unplaced streams that may go, given when the queries for them began. */
    void onRemnants(Collection<Remnant> remnants, long queriedNs) {
        Map<StreamId, Long> sinceNs = new HashMap<>();
        List<StreamId> abandoned = new ArrayList<>();
        for (Remnant one : remnants) {
            if (one.kind() == RemnantKind.UNPLACED) {
                long firstNs = unplacedSinceNs.getOrDefault(one.stream(), clockNs.getAsLong());
                sinceNs.put(one.stream(), firstNs);
                if (mayDelete(firstNs, queriedNs)) {
                    abandoned.add(one.stream());
                }
            }
        }
        unplacedSinceNs = sinceNs;
        disks.abandon(abandoned);
    }

    /** Continues the search. Returns what is still awaited, or empty when it is over. */
    Optional<String> search(ClusterMap map) {
        found.removeIf(one -> RemnantReport.isRemoved(one.disk(), map));
        List<DiskId> left =
                map.disks().stream()
                        .map(DiskInfo::id)
                        .filter(disk ->
                                !searched.contains(disk) && !RemnantReport.isRemoved(disk, map))
                        .toList();
        if (!left.isEmpty()) {
            compare(left.getFirst());
        }
        for (int count = Math.min(found.size(), CHECKED_PER_POLL_MAX); count > 0; count--) {
            if (!resolve(found.element())) {
                found.add(found.element());
            }
            found.remove();
        }
        if (!found.isEmpty()) {
            return Optional.of(
                    "the shards of lost writes (%d of %d searched), which expire 8 days after their disk reports them, if it can%s"
                            .formatted(
                                    found.size(), comparedCount, RemnantReport.LOST_WRITES_ADVICE));
        }
        return searched.containsAll(left) && !map.disks().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the search of the disks for lost writes (%d shards so far)"
                                .formatted(comparedCount));
    }

    /**
     * Returns whether a stream in use has shards without a record, which its deletion would miss.
     */
    boolean hasUnrecordedCopies() {
        return hasUnrecordedCopies;
    }

    /** Returns whether an operator has given the shards up. */
    boolean isForgotten() {
        return isForgotten.getAsBoolean();
    }

    /** An unplaced shard that was only reported as corrupt does not make its stream a remnant. */
    static boolean isRecord(@Nullable HeldShard known) {
        return known != null && (known.state() == ShardState.STORED || known.sizeBytes() > 0);
    }

    private void compare(DiskId disk) {
        Iterator<ShardPair> pairs =
                scan != null && scan.disk().equals(disk) ? scan.pairs() : disks.compare(disk);
        scan = null; // An iterator that has thrown may have skipped shards.
        for (int count = 0; count < COMPARED_PER_POLL_MAX && found.size() < FOUND_MAX; count++) {
            if (!pairs.hasNext()) {
                searched.add(disk);
                return;
            }
            ShardPair pair = pairs.next();
            comparedCount++;
            // The leader searches for obsolete backup files itself.
            if (pair.onDisk() != null
                    && !isRecord(pair.known())
                    && !SystemBucket.owns(pair.shard().chunk().stream())) {
                found.add(new Found(disk, pair.shard(), clockNs.getAsLong()));
            }
        }
        scan = new Scan(disk, pairs);
    }

    /** Returns whether the wait for a shard is over. */
    private boolean resolve(Found one) {
        long queriedNs = clockNs.getAsLong();
        boolean isAccounted = disks.isAccounted(one.shard().chunk().stream());
        if (!disks.isUnrecorded(one.disk(), one.shard())) {
            return true;
        }
        if (isAccounted) {
            hasUnrecordedCopies = true; // If the log has lost a move, this is the only copy.
            return true;
        }
        if (!mayDelete(one.sinceNs(), queriedNs)) {
            return false;
        }
        disks.delete(one.disk(), one.shard());
        return true;
    }

    private boolean mayDelete(long sinceNs, long queriedNs) {
        return isForgotten() && queriedNs - sinceNs >= GRACE_NS;
    }
}
