package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The shards that no metadata accounts for, during one purge pass. They may hold any object.
 * Nothing is deleted before a fence in the log rejects its commit.
 *
 * <p>Those that a disk has reported are unplaced streams. But if the log has lost a report, the
 * disk repeats it only in its next reconciliation, and never if most of its shards are unknown or
 * their partition is missing. So this also searches every disk whose checksum differs from the
 * metadata's. Confined to the leader's thread.
 */
final class LostWrites {
    /** The disks and their metadata. Calls block. */
    interface Disks {
        /** Returns whether the metadata records exactly the disk's shards. A no may be false. */
        boolean checksumsAgree(DiskId disk) throws InterruptedException;

        Iterator<ShardPair> compare(DiskId disk);

        /** Returns whether the disk has the shard, and the metadata has no record of that. */
        boolean isUnrecorded(DiskId disk, ShardId shard);

        /** Returns whether the stream is placed or committed, and not being deleted. */
        boolean isAccounted(StreamId stream);

        /**
         * Revokes the leases of up to {@link FindRemnants#STREAMS_MAX} streams in the log. Returns
         * those that may be deleted, because they are not in use and can no longer be committed.
         */
        List<StreamId> fence(List<StreamId> streams) throws InterruptedException;

        void delete(DiskId disk, ShardId shard);

        void abandon(List<StreamId> streams);
    }

    /** A write in flight looks like a lost one. An earlier fence would be safe, but fail it. */
    static final long GRACE_NS = TimeUnit.SECONDS.toNanos(30);

    /** Bounds memory to about 10 MB. The search continues when some of them are gone. */
    private static final int FOUND_MAX = 100_000;

    // These bound the time for which one call keeps the leader from writing steps.
    static final int COMPARED_PER_POLL_MAX = 100_000;
    private static final int CHECKED_PER_POLL_MAX = 200;
    private static final int DISKS_PER_POLL_MAX = 16;

    /** Each comparison of checksums delays the disk's events, which must get time to flow. */
    static final long CHECKSUM_INTERVAL_NS = TimeUnit.SECONDS.toNanos(15);

    private record Found(DiskId disk, ShardId shard, long sinceNs) {
        StreamId stream() {
            return shard.chunk().stream();
        }
    }

    private record Scan(DiskId disk, Iterator<ShardPair> pairs) {}

    private final Disks disks;
    private final BooleanSupplier isForgotten;
    private final LongSupplier clockNs;
    private final Set<DiskId> searched = new HashSet<>();
    private final Queue<Found> found = new ArrayDeque<>();
    private final Map<StreamId, Long> unplacedSinceNs = new HashMap<>();
    private @Nullable Scan scan;
    private long comparedCount;
    private long checksumNs;

    LostWrites(Disks disks, BooleanSupplier isForgotten, LongSupplier clockNs) {
        this.disks = disks;
        this.isForgotten = isForgotten;
        this.clockNs = clockNs;
    }

    /** Deletes some of the streams that have stayed unplaced. */
    void abandon(List<StreamId> unplaced) throws InterruptedException {
        long nowNs = clockNs.getAsLong();
        unplacedSinceNs.keySet().retainAll(new HashSet<>(unplaced));
        unplaced.forEach(stream -> unplacedSinceNs.putIfAbsent(stream, nowNs));
        List<StreamId> due =
                unplacedSinceNs.entrySet().stream()
                        .filter(one -> nowNs - one.getValue() >= GRACE_NS)
                        .map(Map.Entry::getKey)
                        .limit(FindRemnants.STREAMS_MAX)
                        .toList();
        disks.abandon(disks.fence(due));
    }

    /** Continues the search. Returns what is still awaited, or empty when it is over. */
    Optional<String> search(ClusterMap map) throws InterruptedException {
        found.removeIf(one -> RemnantReport.isRemoved(one.disk(), map));
        List<DiskId> left =
                map.disks().stream()
                        .map(DiskInfo::id)
                        .filter(disk ->
                                !searched.contains(disk) && !RemnantReport.isRemoved(disk, map))
                        .toList();
        long countEnd = comparedCount + COMPARED_PER_POLL_MAX;
        for (DiskId disk : left.subList(0, Math.min(left.size(), DISKS_PER_POLL_MAX))) {
            if (!compare(disk, countEnd)) {
                break;
            }
            searched.add(disk);
        }
        resolve();
        if (!found.isEmpty()) {
            return Optional.of(
                    "disks to report the shards of lost writes (%d of %d searched), if they can%s"
                            .formatted(
                                    found.size(), comparedCount, RemnantReport.LOST_WRITES_ADVICE));
        }
        return searched.containsAll(left) && !map.disks().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the search of the disks for lost writes (%s so far)"
                                .formatted(Plural.of(comparedCount, "shard")));
    }

    /** Returns whether an operator has given the shards up. */
    boolean isForgotten() {
        return isForgotten.getAsBoolean();
    }

    /** An unplaced shard that was only reported as corrupt does not make its stream a remnant. */
    static boolean isRecord(@Nullable HeldShard known) {
        return known != null && (known.state() == ShardState.STORED || known.sizeBytes() > 0);
    }

    /** Returns whether the search of a disk is complete. */
    private boolean compare(DiskId disk, long countEnd) throws InterruptedException {
        Scan resumed = scan != null && scan.disk().equals(disk) ? scan : null;
        if (resumed == null || clockNs.getAsLong() - checksumNs >= CHECKSUM_INTERVAL_NS) {
            checksumNs = clockNs.getAsLong();
            if (disks.checksumsAgree(disk)) {
                return true;
            }
        }
        Iterator<ShardPair> pairs = resumed == null ? disks.compare(disk) : resumed.pairs();
        scan = null; // An iterator that has thrown may have skipped shards.
        while (comparedCount < countEnd && found.size() < FOUND_MAX) {
            if (!pairs.hasNext()) {
                return true;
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
        return false;
    }

    /**
     * Checks the next shards again. Deleting them always needs consent, because under the log of
     * another cluster no shard has a record.
     */
    private void resolve() throws InterruptedException {
        List<Found> due = new ArrayList<>();
        for (int count = Math.min(found.size(), CHECKED_PER_POLL_MAX); count > 0; count--) {
            Found one = found.element();
            // If the log has lost a move, a stream in use has no other copy of the shard.
            if (disks.isUnrecorded(one.disk(), one.shard()) && !disks.isAccounted(one.stream())) {
                found.add(one);
                if (isForgotten() && clockNs.getAsLong() - one.sinceNs() >= GRACE_NS) {
                    due.add(one);
                }
            }
            found.remove();
        }
        List<StreamId> fenced = disks.fence(due.stream().map(Found::stream).distinct().toList());
        due.removeIf(one -> !fenced.contains(one.stream()));
        due.forEach(one -> disks.delete(one.disk(), one.shard()));
        found.removeAll(new HashSet<>(due));
    }
}
