package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the metadata's records of one node's shards, individually or as a sorted scan. Thread-safe.
 */
public final class MetadataInventory {
    /**
     * Consecutive shards, and the first chunk of the next page, which is null at the end. The
     * checksum covers all stored shards of the partition.
     */
    public record Page(List<HeldShard> shards, @Nullable ChunkId next, long checksum) {}

    /**
     * Queries the metadata about the node. Calls block and reflect all events that the node
     * published earlier.
     */
    public interface Source {
        /** Returns the number of chunk partitions. */
        int partitions();

        /**
         * Returns one page of a partition in {@link ShardRange#ORDER}.
         *
         * @param from the first chunk to include, or null to start at the beginning
         */
        Page held(int partition, @Nullable ChunkId from, int chunksMax);
    }

    /** Waits between two polls. */
    public interface Sleeper<E extends Exception> {
        void sleep(Duration time) throws E;
    }

    private static final Duration HOLD_POLL = Duration.ofMillis(500);
    private static final int HOLD_POLLS_MAX = 3;
    private static final int PAGE_CHUNKS = 500;

    private final Source source;

    public MetadataInventory(Source source) {
        this.source = source;
    }

    /** Returns the sum of {@link ShardId#checksum} over the shards that count as stored. */
    public long checksum() {
        return IntStream.range(0, source.partitions())
                .mapToLong(partition -> source.held(partition, null, 1).checksum())
                .sum();
    }

    /** Returns whether the checksum reaches a disk's while that disk holds back later events. */
    public <E extends Exception> boolean reaches(long checksum, Sleeper<E> sleeper) throws E {
        for (int poll = 0; checksum() != checksum; poll++) {
            if (poll == HOLD_POLLS_MAX) {
                return false;
            }
            sleeper.sleep(HOLD_POLL);
        }
        return true;
    }

    /** Returns the metadata's record of one shard, if any. */
    public Optional<HeldShard> find(ShardId shard) {
        ChunkId chunk = shard.chunk();
        int partition =
                RecordKeys.partition(RecordKeys.ofStream(chunk.stream()), source.partitions());
        if (partition >= source.partitions()) {
            return Optional.empty(); // The log was restored from before a growth.
        }
        return source.held(partition, chunk, 1).shards().stream()
                .filter(held -> held.shard().equals(shard))
                .findFirst();
    }

    /**
     * Iterates over all shards in {@link ShardRange#ORDER}, buffering one page per partition. The
     * iterator is not thread-safe.
     */
    public Iterator<HeldShard> all() {
        List<PartitionCursor> partitions = new ArrayList<>();
        for (int i = 0; i < source.partitions(); i++) {
            partitions.add(new PartitionCursor(i));
        }
        return new MergingIterator(partitions);
    }

    private final class PartitionCursor {
        private final int partition;
        private final Queue<HeldShard> page = new ArrayDeque<>();
        private @Nullable ChunkId next;
        private boolean ended;

        PartitionCursor(int partition) {
            this.partition = partition;
        }

        Optional<HeldShard> poll() {
            while (page.isEmpty() && !ended) {
                Page response = source.held(partition, next, PAGE_CHUNKS);
                page.addAll(response.shards());
                next = response.next();
                ended = next == null;
            }
            return Optional.ofNullable(page.poll());
        }
    }

    private record Head(HeldShard shard, PartitionCursor cursor) {}

    private static final class MergingIterator implements Iterator<HeldShard> {
        private final PriorityQueue<Head> heads =
                new PriorityQueue<>(
                        Comparator.comparing(head -> head.shard().shard(), ShardRange.ORDER));

        MergingIterator(List<PartitionCursor> partitions) {
            partitions.forEach(this::advance);
        }

        private void advance(PartitionCursor cursor) {
            cursor.poll().ifPresent(shard -> heads.add(new Head(shard, cursor)));
        }

        @Override
        public boolean hasNext() {
            return !heads.isEmpty();
        }

        @Override
        public HeldShard next() {
            Head head = heads.poll();
            if (head == null) {
                throw new NoSuchElementException();
            }
            advance(head.cursor());
            return head.shard();
        }
    }
}
