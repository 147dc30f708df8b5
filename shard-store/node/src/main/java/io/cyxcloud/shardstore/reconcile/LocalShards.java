package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import java.time.Duration;
import java.util.Optional;

/**
 * A node's view of the shards on its own disks. Blocking and thread-safe. Methods throw {@link
 * io.cyxcloud.shardstore.protocol.ShardException} if a disk does not respond.
 */
public interface LocalShards {
    /** Well below the ten seconds after which an acknowledgement is overdue. */
    Duration HOLD = Duration.ofSeconds(3);

    /** Returns the first page of shards in a range, in order. */
    ShardPage list(ShardRange range, int countMax);

    /** Returns a shard's size and hash, or empty if it is not stored. */
    Optional<ShardStat> stat(ShardId shard);

    /**
     * Reads and verifies an entire shard. Throws CORRUPT on a checksum or hash mismatch and
     * NOT_FOUND if it is absent.
     */
    ShardStat verify(ShardId shard);

    /** Returns the sum of {@link ShardId#checksum} over all shards, without reading them. */
    long checksum();

    /** Delays the events of later puts and deletes for up to this time. Zero releases them. */
    void holdEvents(Duration time);
}
