package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Folds records in log order into index updates: each shard's live record, the dead records still
 * on disk, and the live bytes per segment. Used for both new writes and recovery. Not thread-safe;
 * each instance produces one {@link ShardIndex#apply}.
 *
 * <p>A tombstone stays live while any segment holds an older record of its shard. Otherwise
 * rebuilding the index from the segments would resurrect the shard.
 */
public final class IndexFold {
    private static final long TOMBSTONE_BYTES = RecordCodec.recordBytes(0, false);

    private final ShardIndex index;
    private final SegmentUsage usage;
    private final IndexChanges changes = new IndexChanges();
    private final Map<ShardId, List<ShardIndex.DeadRecord>> newDead = new HashMap<>();
    // The last lookup, because a put looks its shard up before it is folded.
    private @Nullable ShardId lastShard;
    private Optional<IndexEntry> lastEntry = Optional.empty();
    private int count;

    public IndexFold(ShardIndex index, SegmentUsage usage) {
        this.index = index;
        this.usage = usage;
    }

    /** Returns the number of records folded so far. */
    int count() {
        return count;
    }

    public Optional<IndexEntry> find(ShardId shard) {
        Optional<IndexEntry> staged = changes.shards.get(shard);
        if (staged != null) {
            return staged;
        }
        if (!shard.equals(lastShard)) {
            lastEntry = index.find(shard);
            lastShard = shard;
        }
        return lastEntry;
    }

    /** Returns whether this fold has changed the shard's entry. */
    public boolean hasChanged(ShardId shard) {
        return changes.shards.containsKey(shard);
    }

    public Optional<LogPoint> tombstone(ShardId shard) {
        Optional<LogPoint> staged = changes.tombstones.get(shard);
        return staged != null ? staged : index.tombstone(shard);
    }

    /** Returns whether an existing segment holds a dead record of the shard. */
    boolean hasDead(ShardId shard) {
        return Stream.concat(
                        index.deadRecords(shard).stream(),
                        newDead.getOrDefault(shard, List.of()).stream())
                .anyMatch(dead -> exists(dead.segment()) && !changes.deadRemoved.contains(dead));
    }

    public void add(RecordHeader header, LogPoint at) {
        count++;
        switch (header.kind()) {
            case SHARD -> shard(header, at);
            case TOMBSTONE -> tombstone(header.shard(), at);
        }
    }

    private void shard(RecordHeader header, LogPoint at) {
        ShardId shard = header.shard();
        Optional<IndexEntry> before = find(shard);
        if (before.isPresent() && before.get().position().equals(at)) {
            return;
        }
        before.ifPresent(entry -> markDead(shard, entry));
        changes.checksumChange += before.isEmpty() ? shard.checksum() : 0;
        // A later record also supersedes a tombstone.
        tombstone(shard).ifPresent(deleted -> dropTombstone(shard, deleted));
        changes.shards.put(shard, Optional.of(IndexEntry.of(header, at)));
        addLiveBytes(at.segment(), header.recordBytes());
    }

    private void tombstone(ShardId shard, LogPoint at) {
        Optional<LogPoint> before = tombstone(shard);
        if (before.isPresent() && before.get().equals(at)) {
            return;
        }
        Optional<IndexEntry> live = find(shard);
        if (live.isPresent()) {
            markDead(shard, live.get());
            changes.checksumChange -= shard.checksum();
            changes.pendingWipes.put(shard, true);
        }
        before.ifPresent(deleted -> dropTombstone(shard, deleted));
        changes.shards.put(shard, Optional.empty());
        changes.tombstones.put(shard, Optional.of(at));
        addLiveBytes(at.segment(), TOMBSTONE_BYTES);
    }

    private void markDead(ShardId shard, IndexEntry entry) {
        ShardIndex.DeadRecord dead =
                new ShardIndex.DeadRecord(shard, entry.position(), entry.recordBytes());
        changes.deadRemoved.remove(dead);
        changes.deadAdded.add(dead);
        newDead.computeIfAbsent(shard, key -> new ArrayList<>()).add(dead);
        addLiveBytes(entry.position().segment(), -entry.recordBytes());
    }

    private void dropTombstone(ShardId shard, LogPoint deleted) {
        changes.tombstones.put(shard, Optional.empty());
        addLiveBytes(deleted.segment(), -TOMBSTONE_BYTES);
    }

    /**
     * Marks a segment as obsolete and drops the tombstones that are no longer needed without it.
     *
     * @param records the shard records in the segment
     * @param deleted the shards that have tombstones in the segment
     * @param published tombstones at or after this position are unpublished and always kept
     * @return false if the segment still has live records; the caller must then discard this fold
     */
    public boolean markObsolete(
            long segment,
            List<ShardIndex.DeadRecord> records,
            Set<ShardId> deleted,
            LogPoint published) {
        changes.obsolete.put(segment, true);
        Set<ShardId> candidates = new HashSet<>(deleted);
        for (ShardIndex.DeadRecord dead : records) {
            candidates.add(dead.shard());
            changes.deadAdded.remove(dead);
            changes.deadRemoved.add(dead);
        }
        for (ShardId shard : candidates) {
            Optional<LogPoint> at = tombstone(shard);
            if (at.isPresent() && !isTombstoneNeeded(shard, at.get(), published)) {
                dropTombstone(shard, at.get());
            }
        }
        boolean empty = live(segment) == 0;
        changes.liveBytes.put(segment, Optional.empty());
        return empty;
    }

    /** Returns whether a tombstone is still needed after {@code segment} is deleted. */
    public boolean isTombstoneNeededWithout(
            long segment, ShardId shard, LogPoint tombstone, LogPoint published) {
        changes.obsolete.put(segment, true);
        return isTombstoneNeeded(shard, tombstone, published);
    }

    /** Returns whether a tombstone is unpublished or still shadows a dead record. */
    boolean isTombstoneNeeded(ShardId shard, LogPoint tombstone, LogPoint published) {
        return tombstone.compareTo(published) >= 0 || hasDead(shard);
    }

    /**
     * Applies the changes to the index. The fold must not be reused.
     *
     * @param reservations see {@link ShardIndex#reservations}
     */
    public void apply(LogPoint checkpoint, List<LogPoint> reservations) {
        changes.reservations = reservations;
        changes.checkpoint = checkpoint;
        index.apply(changes);
        for (var live : changes.liveBytes.entrySet()) {
            if (live.getValue().isPresent()) {
                usage.setLiveBytes(live.getKey(), live.getValue().get());
            }
        }
        for (long segment : changes.obsolete.keySet()) {
            usage.remove(segment);
        }
    }

    private boolean exists(long segment) {
        return usage.exists(segment) && !changes.obsolete.containsKey(segment);
    }

    private long live(long segment) {
        Optional<Long> staged = changes.liveBytes.get(segment);
        return staged != null ? staged.orElse(0L) : usage.liveBytes(segment);
    }

    private void addLiveBytes(long segment, long bytes) {
        // A segment whose file is lost has no space to reclaim.
        if (usage.exists(segment)) {
            changes.liveBytes.put(segment, Optional.of(live(segment) + bytes));
        }
    }
}
