package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * A lookup index derived entirely from the segments, and rebuilt from them if lost. A crash may
 * roll it back to an earlier {@link #apply}, but never to a partial one. Thread-safe, with one
 * writer at a time.
 */
public interface ShardIndex extends AutoCloseable {
    /** Signals that the index failed and its contents can no longer be trusted. */
    final class IndexException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public IndexException(Throwable cause) {
            super("index: " + cause.getMessage(), cause);
        }
    }

    /** A superseded or deleted shard record that is still in a segment. */
    record DeadRecord(ShardId shard, LogPoint position, long recordBytes) {
        public long segment() {
            return position.segment();
        }
    }

    /** Returns whether this index was created in place of a damaged one. */
    default boolean replacesDamaged() {
        return false;
    }

    /** Returns a shard's entry, or empty if it was never stored or has been deleted. */
    Optional<IndexEntry> find(ShardId shard);

    /** Returns the position of the shard's live tombstone, if any. */
    Optional<LogPoint> tombstone(ShardId shard);

    /** Returns the dead records of a shard. May include those in deleted segments. */
    List<DeadRecord> deadRecords(ShardId shard);

    /** Returns whether the shard was deleted and its dead records may still hold its payload. */
    boolean isWipePending(ShardId shard);

    /** Returns all shards for which {@link #isWipePending} holds. */
    List<ShardId> pendingWipes();

    /** Returns the sum of {@link ShardId#checksum} over all shards, without reading them. */
    long checksum();

    /** Applies the changes atomically. */
    void apply(IndexChanges changes);

    /** Returns the position from which recovery must replay the log, or empty for a new index. */
    Optional<LogPoint> checkpoint();

    /**
     * Returns the positions before the checkpoint at which streamed records were still being
     * written, in log order. Recovery must check them too.
     */
    List<LogPoint> reservations();

    /** Returns the live bytes of each segment that has or had live records. */
    Map<Long, Long> liveBytes();

    /** Returns the obsolete segments, whose files may be deleted but might still exist. */
    Set<Long> obsoleteSegments();

    /**
     * Returns the position up to which records are known to be published; initially the start of
     * the log.
     */
    LogPoint published();

    void markPublished(LogPoint upTo);

    /** Returns the scrubber's cursor; initially the start of the log. */
    LogPoint scrubbed();

    void markScrubbed(LogPoint upTo);

    /**
     * Visits a snapshot of the shards after the given id (all if empty) in id order, until the
     * visitor returns false.
     */
    void forEachAfter(Optional<ShardId> after, BiPredicate<ShardId, IndexEntry> visitor);

    /** Visits a snapshot of all shards in id order. */
    default void forEach(BiConsumer<ShardId, IndexEntry> visitor) {
        forEachAfter(
                Optional.empty(),
                (shard, entry) -> {
                    visitor.accept(shard, entry);
                    return true;
                });
    }

    /** Starts flushing all updates to disk without waiting. */
    void startFlush();

    /** Blocks until all updates are durable. */
    void flush();

    @Override
    void close();
}
