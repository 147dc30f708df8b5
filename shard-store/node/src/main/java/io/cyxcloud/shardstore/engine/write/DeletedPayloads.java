package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.index.IndexChanges;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.index.ShardIndex.DeadRecord;
import io.cyxcloud.shardstore.engine.log.DiskErrors;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.SegmentFile;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentWipe;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Destroys the payloads of all records of deleted shards, including the copies that compaction or a
 * repeated put left behind.
 *
 * <pre>
 *   sync tombstone -> index it, with a pending mark -> wipe -> sync -> clear the mark -> acknowledge
 * </pre>
 *
 * <p>A crash at any step leaves the mark, or a tombstone whose replay sets it again. A reader that
 * meets a wiped payload finds the shard gone from the index. Used under the {@link CommitLog}'s
 * lock.
 */
final class DeletedPayloads {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedPayloads.class);
    private static final int SHARDS_PER_BATCH_MAX = 1_024;

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final LongConsumer onSuspectSegment;
    private final SegmentWipe wipe;

    DeletedPayloads(
            SegmentFiles files,
            ShardIndex index,
            SegmentUsage usage,
            LongConsumer onSuspectSegment) {
        this.files = files;
        this.index = index;
        this.usage = usage;
        this.onSuspectSegment = onSuspectSegment;
        this.wipe = new SegmentWipe(files);
    }

    /** Finishes the wipes that a crash interrupted. */
    void wipeAllPending() {
        List<ShardId> pending = index.pendingWipes();
        for (int from = 0; from < pending.size(); from += SHARDS_PER_BATCH_MAX) {
            int to = Math.min(pending.size(), from + SHARDS_PER_BATCH_MAX);
            var _ = wipe(pending.subList(from, to));
        }
    }

    /**
     * Wipes those of the shards that are pending, with one sync per segment.
     *
     * @return the shards that stay pending, each with the failure
     */
    Map<ShardId, Exception> wipe(List<ShardId> shards) {
        List<ShardId> pending = shards.stream().filter(index::isWipePending).toList();
        Map<ShardId, Exception> failures = new HashMap<>();
        if (pending.isEmpty()) {
            return failures;
        }
        bySegment(pending)
                .forEach((segment, records) -> {
                    try {
                        wipe(segment, records);
                    } catch (IOException e) {
                        LOG.error("failed to wipe deleted shards in segment {}", segment, e);
                        if (DiskErrors.isMediaError(e)) {
                            onSuspectSegment.accept(segment);
                        }
                        records.forEach(record -> failures.put(record.shard(), e));
                    }
                });
        try {
            deleteObsoleteSegments();
            IndexChanges changes = new IndexChanges();
            for (ShardId shard : pending) {
                changes.pendingWipes.put(shard, failures.containsKey(shard));
            }
            index.apply(changes);
        } catch (IOException | ShardIndex.IndexException e) {
            LOG.error("failed to finish wiping deleted shards", e);
            pending.forEach(shard -> failures.put(shard, e));
        }
        return failures;
    }

    private Map<Long, List<DeadRecord>> bySegment(List<ShardId> shards) {
        Map<Long, List<DeadRecord>> bySegment = new TreeMap<>();
        for (ShardId shard : shards) {
            // The shard may have been stored again since.
            LogPoint live = index.find(shard).map(IndexEntry::position).orElse(null);
            for (DeadRecord dead : index.deadRecords(shard)) {
                if (usage.exists(dead.segment()) && !dead.position().equals(live)) {
                    bySegment.computeIfAbsent(dead.segment(), _ -> new ArrayList<>()).add(dead);
                }
            }
        }
        return bySegment;
    }

    private void wipe(long segment, List<DeadRecord> records) throws IOException {
        try (SegmentFile file = files.open(segment)) {
            for (DeadRecord dead : records) {
                try {
                    wipe.payload(file, dead.shard(), dead.position(), dead.recordBytes());
                } catch (EOFException e) {
                    LOG.warn(
                            "{} at {} is beyond the end of its file",
                            dead.shard(),
                            dead.position());
                }
            }
            file.sync();
        } catch (NoSuchFileException e) {
            LOG.warn("segment {} with deleted shards no longer exists", segment);
        }
    }

    /**
     * The index has dropped the records of a compacted segment whose file is about to be deleted.
     */
    private void deleteObsoleteSegments() throws IOException {
        Set<Long> obsolete = index.obsoleteSegments();
        if (!obsolete.isEmpty()) {
            index.flush();
        }
        for (long segment : obsolete) {
            files.delete(segment);
        }
    }
}
