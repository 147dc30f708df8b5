package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One atomic batch of index updates. Built by a single thread and then applied. */
public final class IndexChanges {
    /** An empty value deletes the entry. */
    public final Map<ShardId, Optional<IndexEntry>> shards = new HashMap<>();

    /** An empty value deletes the entry. */
    public final Map<ShardId, Optional<LogPoint>> tombstones = new HashMap<>();

    public final Set<ShardIndex.DeadRecord> deadAdded = new HashSet<>();
    public final Set<ShardIndex.DeadRecord> deadRemoved = new HashSet<>();

    /** True sets and false clears {@link ShardIndex#isWipePending}. */
    public final Map<ShardId, Boolean> pendingWipes = new HashMap<>();

    /** New live byte counts by segment. An empty value deletes the segment's row. */
    public final Map<Long, Optional<Long>> liveBytes = new HashMap<>();

    /**
     * True marks a segment's file as deletable. False clears the mark after the file is deleted.
     */
    public final Map<Long, Boolean> obsolete = new HashMap<>();

    /** The amount to add to {@link ShardIndex#checksum}. */
    public long checksumChange;

    /** The position from which recovery must replay the log, or null to leave it unchanged. */
    @Nullable public LogPoint checkpoint;

    /** Stored with the checkpoint; see {@link ShardIndex#reservations}. */
    public List<LogPoint> reservations = List.of();
}
